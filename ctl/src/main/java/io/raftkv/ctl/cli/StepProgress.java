package io.raftkv.ctl.cli;

import io.raftkv.backup.BackupProgress;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.ProgressBar;

/** The progress of a procedure with several long steps, one after the other. */
public final class StepProgress implements AutoCloseable {
    private final Output output;
    private ProgressBar current;

    public StepProgress(Output output) {
        this.output = output;
    }

    /** Ends the step before, and begins one of which the size becomes known on the way. */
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
