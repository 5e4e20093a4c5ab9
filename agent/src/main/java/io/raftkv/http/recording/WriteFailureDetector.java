package io.raftkv.http.recording;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.HealthProblem;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Detects that client writes keep failing on a ready node, whatever the cause (for example, a firewall in front of the
 * leader's HTTP port).
 */
public final class WriteFailureDetector {
    public static final Duration INTERVAL = Duration.ofSeconds(1);
    static final int FAILING_CHECKS_MIN = 3;

    /** Longer than the default request timeout, so that the timeouts of a single client add up. */
    static final int QUIET_CHECKS_MAX = 12;

    private final BooleanSupplier ready;
    private final AtomicBoolean failed = new AtomicBoolean();
    private final AtomicInteger failingChecks = new AtomicInteger();
    private int quietChecks;

    public WriteFailureDetector(BooleanSupplier ready) {
        this.ready = ready;
    }

    /** Records the HTTP status of a write. A full disk is reported elsewhere, and a failed condition was committed. */
    void record(int status) {
        if ((status >= 200 && status < 300) || status == ErrorCode.CONDITION_FAILED.httpStatus()) {
            failed.set(false);
            failingChecks.set(0);
        } else if (status >= 500
                && status != ErrorCode.NO_SPACE.httpStatus()
                && status != ErrorCode.NOT_SUPPORTED.httpStatus()) {
            failed.set(true);
        }
    }

    public void check() {
        if (failed.getAndSet(false) && ready.getAsBoolean()) {
            failingChecks.incrementAndGet();
            quietChecks = 0;
        } else if (++quietChecks >= QUIET_CHECKS_MAX) {
            failingChecks.set(0);
        }
    }

    public Optional<HealthProblem> problem() {
        return failingChecks.get() < FAILING_CHECKS_MIN
                ? Optional.empty()
                : Optional.of(new HealthProblem(
                        HealthProblem.WRITES_FAILING,
                        "all recent writes through this node have failed",
                        "check the leader's health, and that this node can reach the leader's HTTP port"));
    }
}
