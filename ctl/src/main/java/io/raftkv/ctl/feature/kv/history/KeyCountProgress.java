package io.raftkv.ctl.feature.kv.history;

import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.ctl.service.backup.TemporaryRestoreDirectory;
import java.util.function.LongConsumer;

/** Shows how many keys a step has processed, and stops the step after Ctrl-C. */
record KeyCountProgress(ProgressBar bar, TemporaryRestoreDirectory workspace) implements LongConsumer, AutoCloseable {
    @Override
    public void accept(long keys) {
        workspace.requireUninterrupted();
        bar.note(keys + " keys done");
    }

    @Override
    public void close() {
        bar.close();
    }
}
