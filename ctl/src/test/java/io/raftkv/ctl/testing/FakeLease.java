package io.raftkv.ctl.testing;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.api.cluster.LeaseRequest;
import io.raftkv.api.cluster.LeaseResponse;
import io.raftkv.ctl.testing.FakeAgent.FakeFailure;
import java.io.IOException;

/** The lease of a {@link FakeCluster}; nothing expires by itself. */
public final class FakeLease {
    private long number;
    private LeaseRequest holder;
    private boolean unknown;
    private int staleLooks;
    private Runnable beforeGrant = () -> {};

    /** Runs an action between a command's plan and its lease. */
    public synchronized void beforeGrant(Runnable action) {
        beforeGrant = action;
    }

    /** Somebody else takes it, whoever holds it now. */
    public synchronized void heldBy(String name, String operation) {
        number++;
        holder = new LeaseRequest(name, operation, 60_000L, null);
    }

    /** The agents are of a version before there were leases. */
    public synchronized void unknown() {
        unknown = true;
    }

    /** So many times, whoever asks who holds it is answered by an agent that has not heard of it yet. */
    public synchronized void lagFor(int looks) {
        staleLooks = looks;
    }

    public synchronized void expire() {
        holder = null;
    }

    public synchronized boolean isHeld() {
        return holder != null;
    }

    /** Who holds it, {@code null} when nobody does. */
    public synchronized LeaseRequest holder() {
        return holder;
    }

    public synchronized long number() {
        return number;
    }

    synchronized void require(String named) {
        if (named != null && (holder == null || Long.parseLong(named) != number)) {
            throw new FakeFailure(ErrorCode.LEASE_LOST, "lease " + named + " is no longer valid", null);
        }
        if (named == null && holder != null) {
            throw held();
        }
    }

    synchronized LeaseResponse answer(String method, String named, byte[] body) throws IOException {
        if (unknown) {
            throw new FakeFailure(ErrorCode.UNKNOWN_PATH, "no such path", null);
        }
        switch (method) {
            case "POST" -> {
                LeaseRequest request = Json.mapper().readValue(body, LeaseRequest.class);
                if (holder != null && (request.takeOver() == null || request.takeOver() != number)) {
                    throw held();
                }
                beforeGrant.run();
                heldBy(request.holder(), request.operation());
            }
            case "GET" -> {
                if (staleLooks > 0) {
                    staleLooks--;
                    return LeaseResponse.free(0);
                }
            }
            case "PUT" -> require(named);
            default -> holder = named != null && Long.parseLong(named) == number ? null : holder;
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
                        21_000L);
    }

    private FakeFailure held() {
        return new FakeFailure(
                ErrorCode.LEASE_HELD,
                holder.holder() + " holds lease " + number + " for '" + holder.operation() + "'",
                null);
    }
}
