package io.raftkv.ctl.feature.restore.run;

import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.ctl.service.config.ConfigEdit;
import java.util.List;
import java.util.Optional;

/** Makes a node the bootstrap node, for a restore after the original bootstrap node was lost or replaced. */
record EnableBootstrapStep(RemoteFile config) implements Step {
    static final String KEY = "raft.bootstrap";

    @Override
    public String name() {
        return config.host().node() + ": set " + KEY + " to true in " + config.path();
    }

    @Override
    public boolean isComplete() {
        return config.settings().value(KEY).map(Boolean::valueOf).orElse(false);
    }

    @Override
    public void execute(ProgressListener listener) {
        set(true);
    }

    @Override
    public UndoResult undo(ProgressListener listener) {
        if (isComplete()) {
            set(false);
        }
        return UndoResult.UNDONE;
    }

    @Override
    public Optional<String> soleNode() {
        return Optional.of(config.host().node());
    }

    private void set(boolean enabled) {
        RemoteFile file = config.resolveLinks();
        file.write(
                ConfigEdit.apply(file.path(), file.text(), List.of(new ConfigEdit(KEY, Boolean.toString(enabled)))),
                file.permissions());
    }
}
