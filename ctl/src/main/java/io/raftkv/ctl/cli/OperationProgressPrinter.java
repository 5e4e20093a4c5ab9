package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.journal.OperationListener;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.util.DaemonThreads;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Prints one line per operation step to stderr. On a terminal, the line shows the elapsed time while the step runs and
 * becomes permanent when it finishes.
 */
public final class OperationProgressPrinter implements OperationListener, AutoCloseable {
    private static final long TICK_MILLIS = 100;

    private final Output output;
    private final ScheduledExecutorService ticker =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory("operation-progress"));
    private ProgressBar current;
    private boolean showingBytes;

    public OperationProgressPrinter(Output output) {
        this.output = output;
        ticker.scheduleAtFixedRate(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private synchronized void tick() {
        if (current != null && !showingBytes) {
            current.tick();
        }
    }

    @Override
    public synchronized void checking(int step, String name) {
        showWaiting(name);
        current.note("checking the step's status and preconditions");
    }

    @Override
    public synchronized ProgressListener started(int step, String name) {
        showWaiting(name);
        return new StepListener(name);
    }

    private final class StepListener implements ProgressListener {
        private final String name;
        private long lastBytes;

        StepListener(String name) {
            this.name = name;
        }

        @Override
        public void bytes(long doneBytes, long totalBytes) {
            synchronized (OperationProgressPrinter.this) {
                if (current == null) {
                    return;
                }
                if (!showingBytes || doneBytes < lastBytes) {
                    current.close();
                    current = output.progress(name, totalBytes);
                    showingBytes = true;
                    lastBytes = 0;
                }
                current.advance(doneBytes - lastBytes);
                lastBytes = doneBytes;
            }
        }

        /**
         * Replaces any progress bar with a status line, because work can continue after the last byte and a bar at 100%
         * would look stuck.
         */
        @Override
        public void note(String text) {
            synchronized (OperationProgressPrinter.this) {
                if (current == null) {
                    return;
                }
                if (showingBytes) {
                    showWaiting(name);
                }
                current.note(text);
            }
        }
    }

    @Override
    public synchronized void done(int step, String name) {
        endLine();
        output.done(name);
    }

    @Override
    public synchronized void alreadyDone(int step, String name) {
        endLine();
        output.done(name + "  (already done)");
    }

    @Override
    public synchronized void failed(int step, String name) {
        endLine();
        output.failed(name);
    }

    @Override
    public synchronized void undone(int step, String name, UndoResult result) {
        endLine();
        String remark = result.remark().map(text -> "  (" + text + ")").orElse("");
        if (result.undone()) {
            output.done("rolled back: " + name + remark);
        } else {
            output.failed("not rolled back: " + name + remark);
        }
    }

    private void endLine() {
        if (current != null) {
            current.close();
            current = null;
        }
    }

    private void showWaiting(String name) {
        endLine();
        current = output.waiting(name);
        showingBytes = false;
    }

    @Override
    public synchronized void close() {
        ticker.shutdownNow();
        endLine();
    }
}
