package io.raftkv.http.dispatch;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls for a change that has no notification. Polling runs only while there are waiters, so that an idle node does not
 * wake up many times per second.
 */
public final class OnDemandPoller {
    private static final Logger LOG = LoggerFactory.getLogger(OnDemandPoller.class);
    private static final long DELAY_MILLIS = 20;

    private final ScheduledExecutorService timer;
    private final Runnable poll;
    private final AtomicBoolean scheduled = new AtomicBoolean();

    /** @param poll must call {@link #schedule} if waiters remain */
    public OnDemandPoller(ScheduledExecutorService timer, Runnable poll) {
        this.timer = timer;
        this.poll = poll;
    }

    /** Schedules one poll after a short delay. Calls made before it runs are coalesced. */
    public void schedule() {
        if (scheduled.compareAndSet(false, true)) {
            timer.schedule(this::run, DELAY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Polls immediately, for callers that know that something has changed. */
    void pollNow() {
        try {
            timer.execute(this::poll);
        } catch (RejectedExecutionException closed) {
            LOG.debug("http has stopped, poll ignored");
        }
    }

    private void run() {
        // Clear the flag first, so that a request made during the poll is not lost.
        scheduled.set(false);
        poll();
    }

    private void poll() {
        try {
            poll.run();
        } catch (RuntimeException e) {
            LOG.error("http poll failed", e);
            schedule();
        }
    }
}
