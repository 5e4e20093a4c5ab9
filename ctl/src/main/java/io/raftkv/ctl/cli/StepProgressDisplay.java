package io.raftkv.ctl.cli;

import io.raftkv.backup.BackupProgressListener;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.ProgressBar;

/** Shows progress bars for a sequence of long-running steps. */
public final class StepProgressDisplay implements AutoCloseable {
    private final Output output;
    private ProgressBar current;

    public StepProgressDisplay(Output output) {
        this.output = output;
    }

    /** Ends the previous step and starts a new one, whose size comes with its first progress update. */
    public BackupProgressListener step(String name) {
        close();
        return (doneBytes, totalBytes) -> {
            if (current == null) {
                current = output.progress(name, totalBytes);
            }
            current.advanceTo(doneBytes);
        };
    }

    @Override
    public void close() {
        if (current != null) {
            current.close();
            current = null;
        }
    }
}
