package io.raftkv.ctl.cli;

import io.raftkv.backup.BackupProgress;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.ProgressBar;

/** Shows progress bars for a sequence of long-running steps. */
public final class StepProgress implements AutoCloseable {
    private final Output output;
    private ProgressBar current;

    public StepProgress(Output output) {
        this.output = output;
    }

    /** Ends the previous step and starts a new one, whose size comes with its first progress update. */
    public BackupProgress step(String name) {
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
