package io.raftkv.ctl.testing;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.api.cluster.LeaseRequest;
import io.raftkv.api.cluster.LeaseResponse;
import io.raftkv.ctl.testing.FakeAgent.FakeFailure;
import java.io.IOException;
import java.util.Map;

/** The operation lease of a {@link FakeCluster}. The lease expires only when a test calls {@link #expire}. */
public final class FakeLease {
    private long number;
    private LeaseRequest holder;

    private int staleReads;
    private Long remainingMillis = 21_000L;
    private Runnable beforeGrant = () -> {};

    /** Runs an action between a command's plan and its lease. */
    public synchronized void beforeGrant(Runnable action) {
        beforeGrant = action;
    }

    /** Grants the lease to the given holder, replacing any current holder. */
    public synchronized void heldBy(String name, String operation) {
        number++;
        holder = new LeaseRequest(name, operation, 60_000L, null);
    }

    /** Makes the given number of lease queries report a free lease, as a lagging agent would. */
    public synchronized void lagFor(int reads) {
        staleReads = reads;
    }

    /** Sets the remaining TTL that agents report: 0 after the lease has expired, or {@code null} without a leader. */
    public synchronized void reportRemaining(Long millis) {
        remainingMillis = millis;
    }

    public synchronized void expire() {
        holder = null;
    }

    public synchronized boolean isHeld() {
        return holder != null;
    }

    /** Returns the current holder's request, or {@code null} if the lease is free. */
    public synchronized LeaseRequest holder() {
        return holder;
    }

    public synchronized long number() {
        return number;
    }

    synchronized void require(String leaseHeader) {
        if (leaseHeader != null && (holder == null || Long.parseLong(leaseHeader) != number)) {
            throw new FakeFailure(ErrorCode.LEASE_LOST, "lease " + leaseHeader + " is no longer valid", null);
        }
        if (leaseHeader == null && holder != null) {
            throw held();
        }
    }

    synchronized LeaseResponse answer(String method, String leaseHeader, byte[] body) throws IOException {

        switch (method) {
            case "POST" -> {
                if (remainingMillis == null) {
                    throw new FakeFailure(ErrorCode.NO_LEADER, "no leader", null);
                }
                LeaseRequest request = Json.mapper().readValue(body, LeaseRequest.class);
                if (holder != null && (request.takeOver() == null || request.takeOver() != number)) {
                    throw held();
                }
                beforeGrant.run();
                heldBy(request.holder(), request.operation());
            }
            case "GET" -> {
                if (staleReads > 0) {
                    staleReads--;
                    return LeaseResponse.free(0);
                }
            }
            case "PUT" -> require(leaseHeader);
            default -> holder = leaseHeader != null && Long.parseLong(leaseHeader) == number ? null : holder;
        }
        return holder == null
                ? LeaseResponse.free(number)
                : new LeaseResponse(
                        number,
                        true,
                        holder.holder(),
                        holder.operation(),
                        "2026-01-02T03:04:05Z",
                        holder.ttlMs(),
                        remainingMillis);
    }

    private FakeFailure held() {
        return new FakeFailure(
                ErrorCode.LEASE_HELD,
                holder.holder() + " holds lease " + number + " for '" + holder.operation() + "'",
                null,
                Map.of("holder", holder.holder(), "lease", Long.toString(number), "operation", holder.operation()));
    }
}
