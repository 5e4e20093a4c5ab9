package io.raftkv.http;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for a change that nobody reports, but only while somebody waits for it: an idle node has no reason to wake up
 * many times a second.
 */
public final class DelayedPoll {
    private static final Logger LOG = LoggerFactory.getLogger(DelayedPoll.class);
    private static final long DELAY_MILLIS = 20;

    private final ScheduledExecutorService timer;
    private final Runnable poll;
    private final AtomicBoolean scheduled = new AtomicBoolean();

    /** @param poll calls {@link #schedule} if somebody still waits afterwards */
    public DelayedPoll(ScheduledExecutorService timer, Runnable poll) {
        this.timer = timer;
        this.poll = poll;
    }

    /** Polls once in a moment, for all who ask until then. */
    public void schedule() {
        if (scheduled.compareAndSet(false, true)) {
            timer.schedule(this::run, DELAY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Polls at once, for one who knows that something has changed. */
    void pollNow() {
        try {
            timer.execute(this::poll);
        } catch (RejectedExecutionException closed) {
            LOG.debug("http has stopped, poll ignored");
        }
    }

    private void run() {
        // First, so that nobody who comes during the poll is forgotten.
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
