package io.raftkv.node.cluster;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.cluster.LeaseRequest;
import io.raftkv.api.cluster.LeaseResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link LeaseService} on a running node. Runs on the {@link LeaderExecutor} thread, like every change that
 * a lease protects, so the lease cannot be taken over between the check and the change.
 *
 * <p>The leader measures expiry on its own clock, from when it first saw the record. Clocks on different hosts are
 * never compared. A new leader therefore restarts the TTL, and a lease may expire late but never early.
 */
public final class OperationLeaseService implements LeaseService {
    static final Duration TTL_MIN = Duration.ofSeconds(1);
    static final Duration TTL_DEFAULT = Duration.ofMinutes(1);
    static final Duration TTL_MAX = Duration.ofMinutes(10);

    private static final Logger LOG = LoggerFactory.getLogger(OperationLeaseService.class);
    private static final int TEXT_MAX = 200;

    private final OperationLeaseCache record;
    private final MembershipWriter changes;
    private final LeaderExecutor executor;
    private final ServingGate gate;
    private final LongSupplier nanoTime;
    private final LongSupplier clockMillis;
    private long seenRevision = -1;
    private long seenNanos;

    public OperationLeaseService(
            OperationLeaseCache record,
            MembershipWriter changes,
            LeaderExecutor executor,
            ServingGate gate,
            LongSupplier nanoTime,
            LongSupplier clockMillis) {
        this.record = record;
        this.changes = changes;
        this.executor = executor;
        this.gate = gate;
        this.nanoTime = nanoTime;
        this.clockMillis = clockMillis;
    }

    /** Restarts the TTL on election, because the lease may have been renewed since this node's last term as leader. */
    public synchronized void onLeadershipGained() {
        seenRevision = -1;
    }

    /** Restarts the TTL if the lease record has changed. Called periodically by {@link LeaderExecutor}. */
    public synchronized void observeRenewal() {
        long revision = record.current().revision();
        if (revision != seenRevision) {
            seenRevision = revision;
            seenNanos = nanoTime.getAsLong();
        }
    }

    @Override
    public LeaseResponse current() {
        VersionedRecord<OperationLease> stored = record.current();
        if (!stored.value().isHeld() || !changes.isLeader()) {
            return stored.value().toResponse();
        }
        observeRenewal();
        return stored.value().toResponse().expiringIn(remainingMillis(stored.value()));
    }

    /** Returns the operation that holds an unexpired lease. A follower measures the TTL from when it applied the renewal. */
    public Optional<String> activeOperation() {
        return Optional.of(record.current())
                .filter(this::isActive)
                .map(lease -> lease.value().operation());
    }

    @Override
    public CompletableFuture<LeaseResponse> acquire(LeaseRequest request) {
        String holder = requireText("holder", request.holder());
        String operation = requireText("operation", request.operation());
        Duration ttl = ttl(request.ttlMs());
        return onLeader(() -> {
            VersionedRecord<OperationLease> stored = record.current();
            boolean active = isActive(stored);
            if (active
                    && (request.takeOver() == null
                            || request.takeOver() != stored.value().lease())) {
                throw leaseHeldError(stored.value());
            }
            OperationLease next = stored.value().next(holder, operation, clockMillis.getAsLong(), ttl);
            write(stored, next);
            LOG.info(
                    "lease given lease={} holder=\"{}\" operation=\"{}\" taken_over={}",
                    next.lease(),
                    holder,
                    operation,
                    active);
            return next.toResponse();
        });
    }

    @Override
    public CompletableFuture<LeaseResponse> renew(long lease) {
        return onLeader(() -> {
            VersionedRecord<OperationLease> stored = record.current();
            requireCurrent(lease, stored.value());
            write(stored, stored.value());
            return stored.value().toResponse();
        });
    }

    @Override
    public CompletableFuture<LeaseResponse> release(long lease) {
        return onLeader(() -> {
            VersionedRecord<OperationLease> stored = record.current();
            if (stored.value().lease() != lease || !stored.value().isHeld()) {
                return stored.value().toResponse();
            }
            write(stored, stored.value().released());
            LOG.info("lease released lease={}", lease);
            return stored.value().released().toResponse();
        });
    }

    /**
     * Checks that the caller may change the cluster. Call on the {@link LeaderExecutor} thread, immediately before the
     * change.
     *
     * @param lease the caller's lease; if empty, the change is allowed only while no lease is active
     * @throws ApiException with LEASE_LOST or LEASE_HELD
     */
    public void require(OptionalLong lease) {
        changes.awaitLeadership();
        VersionedRecord<OperationLease> stored = record.current();
        if (lease.isPresent()) {
            requireCurrent(lease.getAsLong(), stored.value());
        } else if (isActive(stored)) {
            throw leaseHeldError(stored.value());
        }
    }

    /** Performs only the leadership check of {@link #require}, for a change that needs no lease. */
    public void awaitLeadership() {
        changes.awaitLeadership();
    }

    /**
     * Checks that the lease is the current one. An expired lease remains exclusive until it is replaced, so a slow
     * holder may continue.
     */
    private static void requireCurrent(long lease, OperationLease stored) {
        if (stored.lease() != lease || !stored.isHeld()) {
            throw new ApiException(
                    ErrorCode.LEASE_LOST,
                    "lease " + lease + " is no longer valid: "
                            + (stored.isHeld()
                                    ? stored.holder() + " holds lease " + stored.lease() + " for " + stored.operation()
                                    : "it was released")
                            + "; this request had no effect");
        }
    }

    private boolean isActive(VersionedRecord<OperationLease> lease) {
        observeRenewal();
        return lease.value().isHeld() && ageMillis() <= lease.value().ttlMillis();
    }

    private synchronized long ageMillis() {
        return Duration.ofNanos(nanoTime.getAsLong() - seenNanos).toMillis();
    }

    private long remainingMillis(OperationLease lease) {
        return Math.max(0, lease.ttlMillis() - ageMillis());
    }

    private ApiException leaseHeldError(OperationLease lease) {
        return new ApiException(
                ErrorCode.LEASE_HELD,
                lease.holder() + " holds lease " + lease.lease() + " for '" + lease.operation() + "' since "
                        + lease.toResponse().since() + "; it expires in "
                        + Duration.ofMillis(remainingMillis(lease)).toSeconds()
                        + " s unless it is renewed",
                Map.of(
                        "holder",
                        lease.holder(),
                        "lease",
                        Long.toString(lease.lease()),
                        "operation",
                        lease.operation()));
    }

    private void write(VersionedRecord<OperationLease> from, OperationLease to) {
        changes.write(List.of(OperationLeaseCache.unchanged(from)), OperationLeaseCache.put(to));
    }

    private <T> CompletableFuture<T> onLeader(Callable<T> request) {
        return executor.submitAsLeader(gate, changes, request);
    }

    private static String requireText(String field, String value) {
        if (value == null || value.isBlank()) {
            throw new ApiException(ErrorCode.BAD_REQUEST, "field '" + field + "' is missing");
        }
        if (value.length() > TEXT_MAX || value.chars().anyMatch(Character::isISOControl)) {
            throw new ApiException(
                    ErrorCode.BAD_REQUEST,
                    "field '" + field + "' must be one line of at most " + TEXT_MAX + " characters");
        }
        return value;
    }

    private static Duration ttl(Long millis) {
        Duration ttl = millis == null ? TTL_DEFAULT : Duration.ofMillis(millis);
        if (ttl.compareTo(TTL_MIN) < 0 || ttl.compareTo(TTL_MAX) > 0) {
            throw new ApiException(
                    ErrorCode.BAD_REQUEST,
                    "field 'ttl_ms' must be between " + TTL_MIN.toMillis() + " and " + TTL_MAX.toMillis());
        }
        return ttl;
    }
}
