package io.raftkv.ctl.feature.backup.create;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.backup.ContinuationRefusedException;
import io.raftkv.ctl.service.repository.ParentBackupSelection;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.BackupChainResolver;
import java.io.IOException;
import java.time.Clock;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Brings a backup chain up to date, for both {@code backup create --incremental} and {@code backup follow}. It selects
 * the parent, falls back to a full backup, closes the gap between two chains, and records the position. Every state can
 * be recovered from the catalog, so the process may be killed at any time.
 */
final class ChainExtender {
    private sealed interface State {}

    /** The chain must be selected from the catalog. */
    private record Unselected() implements State {}

    /** A full backup is running or has failed. */
    private record Starting() implements State {}

    private sealed interface Selected extends State {
        BackupChain chain();
    }

    /** The previous chain ends before this chain starts, because writes continued until the full backup's snapshot. */
    private record AfterGap(BackupChain chain, BackupChain previous) implements Selected {}

    /** Another chain may reach further, and would be selected after a restart unless this chain is extended. */
    private record Overtaken(BackupChain chain) implements Selected {}

    /** The chain needs another archive only if one is due. */
    private record Current(BackupChain chain) implements Selected {}

    private final Clock clock;
    private State state = new Unselected();

    ChainExtender(Clock clock) {
        this.clock = clock;
    }

    Optional<BackupChain> chain() {
        return state instanceof Selected selected ? Optional.of(selected.chain()) : Optional.empty();
    }

    /** Returns whether there is a chain, and it is from the history of a cluster at this point. */
    boolean isOn(HistoryPoint live) {
        return chain().filter(chain -> chain.end().end().sharesLogWith(live)).isPresent();
    }

    /** Returns whether the last {@link #catchUp} failed in a full backup, and resets that state. */
    boolean abandonFailedFullBackup() {
        boolean failed = state instanceof Starting;
        if (failed) {
            deselect();
        }
        return failed;
    }

    /** Makes the next {@link #catchUp} select the chain again. */
    void deselect() {
        state = new Unselected();
    }

    /** Backs up the cluster's changes, with at most one full backup. After a failure, it can be called again. */
    void catchUp(ChainTarget target, HistoryPoint live) throws IOException {
        boolean started = !isOn(live) && select(target, live);

        try {
            extendIfDue(target);
        } catch (ContinuationRefusedException e) {
            if (started || isRetried(target, e)) {
                throw e;
            }
            if (state instanceof Overtaken) {
                // The nodes may still have the log after the chain that reaches further.
                deselect();
                catchUp(target, live);
            } else {
                start(target, e.getMessage(), Optional.of(e.gapCause()));
            }
        }
    }

    /** Closes any gap and extends the selected chain, without falling back to a full backup. */
    void extendIfDue(ChainTarget target) throws IOException {
        if (state instanceof AfterGap gap) {
            closeGap(target, gap);
        }
        BackupChain chain = chain().orElseThrow();
        if (state instanceof Overtaken || target.isDue(chain)) {
            state = target.extend(chain).<State>map(Current::new).orElseGet(Unselected::new);
            if (state instanceof Unselected) {
                throw new CtlException(ExitCode.DAMAGED, chain.end().id() + " was deleted or has failed a check");
            }
        }
    }

    /** @param keepIndex returns the earliest entry that a later backup of the chain will continue from */
    void recordPosition(ChainTarget target, ToLongFunction<BackupChain> keepIndex) {
        chain().ifPresent(chain -> target.positions().after(chain.end(), keepIndex.applyAsLong(chain)));
    }

    /**
     * Continues with the result of a merge or full backup that ran in the background.
     *
     * @return false if the chain that the job started from has been abandoned since
     */
    boolean switchTo(BackupChain result) {
        BackupChain chain = chain().orElse(null);
        if (chain == null
                || result.end().parent() != null
                        && !result.first().id().equals(chain.first().id())) {
            return false;
        }
        if (chain.leavesGapBefore(result)) {
            state = new AfterGap(result, chain);
        } else {
            state = chain.end().last().index() > result.end().last().index()
                    ? new Overtaken(result)
                    : new Current(result);
        }
        return true;
    }

    /** Selects the chain, and returns whether that required a full backup. */
    private boolean select(ChainTarget target, HistoryPoint live) throws IOException {
        deselect();
        ParentBackupSelection selection = target.select(live);
        BackupChain chain = selection.chain().isPresent()
                ? selection.chain().get()
                : start(target, selection.reason(), selection.gapCause());
        state = target.positions()
                .recorded()
                .flatMap(position ->
                        BackupChainResolver.of(selection.branch()).unfinishedBefore(chain, position.index()))
                .<State>map(previous -> new AfterGap(chain, previous))
                .orElse(new Current(chain));
        return selection.chain().isEmpty();
    }

    private BackupChain start(ChainTarget target, String reason, Optional<String> gapCause) throws IOException {
        target.positions().beforeFullBackup(clock.instant());
        state = new Starting();
        BackupChain chain = target.start(reason, gapCause);
        state = new Current(chain);
        return chain;
    }

    private void closeGap(ChainTarget target, AfterGap gap) throws IOException {
        try {
            target.finish(gap.previous());
            state = new Overtaken(gap.chain());
        } catch (IOException | CtlException e) {
            if (isRetried(target, e)) {
                throw e;
            }
            target.leftUnfinished(gap.previous(), e);
            state = new Current(gap.chain());
        }
    }

    private static boolean isRetried(ChainTarget target, Exception failure) {
        return target.retries() && !(failure instanceof ContinuationRefusedException refusal && refusal.isPermanent());
    }
}
