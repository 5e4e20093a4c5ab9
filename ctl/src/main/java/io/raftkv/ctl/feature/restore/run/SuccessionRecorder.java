package io.raftkv.ctl.feature.restore.run;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.api.cluster.NodeView;
import io.raftkv.backup.BackupVerifier;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.LiveHistory;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.feature.restore.epoch.HostState;
import io.raftkv.ctl.feature.restore.epoch.RestoreDestination;
import io.raftkv.ctl.feature.restore.point.RestoreSelection;
import io.raftkv.ctl.service.repository.BranchTree;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.Rollback;
import io.raftkv.ctl.service.repository.SuccessionFile;
import io.raftkv.ctl.service.repository.Successor;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.disk.LocalDisk;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Records that a completed restore or recovery has replaced a branch, in the source repository and in every named
 * repository. Only an in-place operation replaces a branch: on other machines, it may be a rehearsal. A failure is only
 * a warning, because without the record, pruning keeps more backups and the operator can confirm the succession.
 */
public record SuccessionRecorder(Invocation invocation, Operation done) {

    public void afterRestore(RestoreParameters restore) {
        if (restore.newClusterId() != null) {
            return;
        }
        String clusterId = restore.point().clusterId();
        Optional<String> source = Optional.ofNullable(restore.origin().repository());
        Optional<HistoryPoint> replaced = Optional.ofNullable(restore.origin().replaced());
        if (restore.cluster() == null) {
            record(source, tree -> replaced, Successor.startedSoonAfter(clusterId, ended()));
            return;
        }
        runningSuccessor(clusterId)
                .ifPresent(successor -> record(
                        source,
                        tree -> replaced.or(() -> originIfInPlace(restore).flatMap(tree::lastKnownAfter)),
                        successor));
    }

    /** Records the succession again, because the final backup has extended the replaced branch. */
    void afterFinalBackup(RestoreParameters restore, CatalogEntry backup) {
        runningSuccessor(backup.clusterId())
                .ifPresent(successor -> update(restore, tree -> tree.afterRestore(backup.end(), successor, ended())));
    }

    /** Records the epoch that the operation had started, if any, because continuous backup may have given it a branch. */
    public void afterRollback(RestoreParameters restore) {
        RestoreDestination first = restore.places().get(0);
        if (first.node() == null) {
            return;
        }
        try {
            long epoch = HostState.read(
                            invocation.hosts(),
                            invocation.node(first.node()),
                            first.forOperation(done.id()).aborted())
                    .epoch();
            if (epoch != 0) {
                String clusterId =
                        Objects.toString(restore.newClusterId(), restore.point().clusterId());
                update(restore, tree -> tree.afterRollback(new Rollback(clusterId, epoch, ended().toEpochMilli())));
            }
        } catch (CtlException e) {
            warnNotRecorded("any repository", e.getMessage());
        }
    }

    private void update(RestoreParameters restore, UnaryOperator<BranchTree> change) {
        for (NamedRepository location :
                repositories(invocation, Optional.ofNullable(restore.origin().repository()))) {
            try {
                new SuccessionFile(RepositoryOption.open(invocation, location)).update(change);
            } catch (IOException | CtlException e) {
                warnNotRecorded("repository " + location.name(), ErrorMessages.of(e));
            }
        }
    }

    public void afterRecovery(String clusterId, long epoch, Optional<String> repository) {
        runningSuccessor(clusterId)
                .ifPresent(successor -> record(
                        repository, tree -> Optional.of(HistoryPoint.startOfEpoch(clusterId, epoch)), successor));
    }

    private Optional<Successor> runningSuccessor(String clusterId) {
        invocation.reloadContext(); // a client accepts only one epoch
        Optional<HistoryPoint> live = LiveHistory.find(invocation);
        if (live.isEmpty()) {
            warnNotRecorded("any repository", "the cluster did not report its state");
        }
        return live.filter(point -> point.clusterId().equals(clusterId)).map(Successor::at);
    }

    /** Returns the backup's epoch if a restored node has taken over the address of one of the backup's members. */
    private Optional<HistoryPoint> originIfInPlace(RestoreParameters restore) {
        try {
            Set<String> addresses = invocation.client().nodes().nodes().stream()
                    .map(NodeView::http)
                    .collect(Collectors.toSet());
            return new BackupVerifier(
                            new LocalDisk(),
                            RestoreSelection.key(
                                    Optional.ofNullable(restore.keyFile()).map(Path::of)))
                    .manifestOf(restore.archives().get(0))
                    .filter(manifest -> manifest.members().stream()
                            .anyMatch(member -> !member.http().isEmpty() && addresses.contains(member.http())))
                    .map(manifest ->
                            HistoryPoint.startOfEpoch(manifest.clusterId().toString(), manifest.epoch()));
        } catch (IOException | CtlException unknown) {
            return Optional.empty();
        }
    }

    private void record(
            Optional<String> source, Function<BranchTree, Optional<HistoryPoint>> replaced, Successor successor) {
        for (NamedRepository location : repositories(invocation, source)) {
            try {
                Repository repository = RepositoryOption.open(invocation, location);
                BranchTree recorded = new SuccessionFile(repository)
                        .update(tree -> replaced.apply(tree)
                                .map(point -> tree.afterRestore(point, successor, ended()))
                                .orElse(tree));
                if (!recorded.historyAt(successor.point())
                        .branches()
                        .containsAll(recorded.branches(successor.point().clusterId()))) {
                    invocation.info(location.name()
                            + " has backups of a branch that this operation is not known to have replaced. After the next"
                            + " backup, review the branches: "
                            + command("raftkvctl backup branch list --repo %s", repository.location()));
                }
            } catch (IOException | CtlException e) {
                warnNotRecorded("repository " + location.name(), ErrorMessages.of(e));
            }
        }
    }

    private void warnNotRecorded(String where, String cause) {
        invocation.warn("this operation was not recorded in " + where + " (" + cause + "); to record it later: "
                + command("raftkvctl op %s %s", done.aborting() ? "abort" : "resume", done.id()));
    }

    /** Returns the source repository, if there is one, followed by the named repositories. */
    static List<NamedRepository> repositories(Invocation invocation, Optional<String> source) {
        List<NamedRepository> named = invocation.contextStore().repositories();
        return Stream.concat(source.map(address -> RepositoryOption.named(address, named)).stream(), named.stream())
                .distinct()
                .toList();
    }

    private Instant ended() {
        return Instant.ofEpochMilli(done.ended().orElseThrow().atMillis());
    }
}
