package io.raftkv.ctl.feature.kv.history;

import io.raftkv.ctl.base.output.BestEffort;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.keys.KeySelection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Reads the log index before and after a command's writes, to show the {@code kv undo} command that reverts them. */
public final class UndoRecorder {
    private final Invocation invocation;
    private final String prefix;
    private final Optional<LogIndexProbe> index;
    private final Optional<Long> before;

    /** Call this before the first write below the prefix. */
    public UndoRecorder(Invocation invocation, String prefix) {
        this.invocation = invocation;
        this.prefix = prefix;
        this.index = attempt(() -> new LogIndexProbe(invocation, Optional.empty(), Optional.of(prefix)));
        this.before = index.flatMap(probe -> attempt(probe::read));
    }

    /** Returns the command that reverts the writes so far, without credentials, or empty if the first index is unknown. */
    public Optional<String> undoCommand() {
        return before.flatMap(start -> BestEffort.get(
                        () -> commands().undo(start + 1, index.orElseThrow().read())))
                .or(this::openEndedUndoCommand);
    }

    /** Returns a command that also reverts later writes, and can be built while the cluster is unreachable. */
    public Optional<String> openEndedUndoCommand() {
        return before.map(start -> commands().undoSince(start + 1));
    }

    private SuggestedCommands commands() {
        return new SuggestedCommands(
                new KeySelection(List.of(), List.of(prefix)),
                invocation.globalOptions().clusterArguments());
    }

    private <T> Optional<T> attempt(Supplier<T> request) {
        try {
            return Optional.of(request.get());
        } catch (CtlException e) {
            invocation.info("no undo command can be shown (" + e.getMessage() + "); see raftkvctl kv history");
            return Optional.empty();
        }
    }
}
