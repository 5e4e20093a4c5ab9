package io.raftkv.ctl.feature.restore.quorum;

import io.raftkv.ctl.base.client.RejoinAdvice;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.feature.restore.epoch.NodeGroup;
import io.raftkv.ctl.feature.restore.epoch.RestoreDestination;
import io.raftkv.ctl.feature.restore.epoch.Survivor;
import io.raftkv.ctl.feature.restore.epoch.SurvivorLogExtent;
import io.raftkv.ctl.feature.restore.run.RestoreAdvice;
import io.raftkv.ctl.service.config.NodeStartupConfig;
import io.raftkv.ctl.service.repository.BranchTree;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.catalog.BackupChainResolver;
import io.raftkv.ctl.service.repository.catalog.BackupHistory;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Plans a quorum recovery from the observed state: selects the survivor, orders the joining nodes and reports better
 * alternatives.
 *
 * @param use the survivor that the operator selected, if any
 */
record RecoveryPlanner(Invocation invocation, Optional<String> use, RepositoryOption repository) {
    /**
     * Builds the recovery's parameters.
     *
     * @param previouslyRunning the nodes that were running until they were stopped to read their files
     */
    RecoveryParameters parameters(SurvivorProbeResult observed, List<String> previouslyRunning) throws IOException {
        SurvivorSelection choice = SurvivorSelection.select(
                observed.survivors(), use, restoreCommands(observed, repository, Repository.LATEST));
        Survivor chosen = choice.chosen();
        List<String> remarks = new ArrayList<>(choice.remarks());
        observed.abandonedEpoch()
                .ifPresent(epoch -> remarks.add(
                        0,
                        "ABANDONED: every epoch above " + chosen.epoch()
                                + ", with all of its writes; their number is unknown. Its nodes must stay stopped"));
        observed.survivors().stream()
                .map(Survivor::node)
                .filter(node -> !node.equals(chosen.node()) && !observed.isMember(node))
                .forEach(node -> remarks.add(node + " is not a member, and stays stopped; "
                        + RejoinAdvice.of(node).text()));
        for (RepositoryOption candidate : repository.selectedOrAll(invocation)) {
            newerBackupHint(observed, chosen, candidate).ifPresent(remarks::add);
        }
        List<RestoreDestination> places = new ArrayList<>();
        places.add(destination(chosen.node(), false, observed, previouslyRunning));
        for (String joiner : joiners(observed, chosen)) {
            places.add(destination(joiner, true, observed, previouslyRunning));
        }
        SurvivorLogExtent extent = chosen.extent();
        SurvivorPosition survivorPosition = new SurvivorPosition(
                observed.isExact(),
                extent.index(),
                chosen.describePosition(),
                extent.keyCount(),
                extent.committed() < extent.index() ? extent.committed() + 1 : null);
        return new RecoveryParameters(
                invocation.context().name(),
                clusterId(observed),
                chosen.epoch(),
                observed.abandonedEpoch().orElse(null),
                survivorPosition,
                places,
                observed.loss().missing(),
                observed.loss().missingVoters(),
                remarks,
                repository.isGiven() ? repository.location(invocation).address().text() : null);
    }

    /** @throws CtlException if recovery is unnecessary or impossible */
    void requireQuorumLost(SurvivorProbeResult observed) {
        observed.keptEpoch().ifPresent(observed.loss()::requireSurvivorOf);
        observed.loss().require(restoreCommands(observed, repository, Repository.LATEST));
    }

    private String restoreCommands(SurvivorProbeResult observed, RepositoryOption source, String backup) {
        return RestoreAdvice.of(invocation, observed.unreachable(), source).commands(backup);
    }

    /** Returns the cluster ID, or {@code null} if no survivor has reported it. */
    private static String clusterId(SurvivorProbeResult observed) {
        return observed.survivors().stream()
                .map(Survivor::clusterId)
                .filter(id -> id != null)
                .findFirst()
                .orElse(null);
    }

    private NodeEntry entry(String node) {
        return invocation.context().node(node).orElseThrow();
    }

    private RestoreDestination destination(
            String node, boolean joins, SurvivorProbeResult observed, List<String> previouslyRunning)
            throws IOException {
        ManagedNode member = invocation.cluster().node(entry(node));
        Optional<Path> aside = joins ? member.files().setAsidePath(member.dataDirectory()) : Optional.empty();
        return new RestoreDestination(
                        node,
                        member.dataDirectory().toString(),
                        aside.map(Path::toString).orElse(null),
                        previouslyRunning.contains(node) || observed.running().contains(node))
                .withHostState(invocation);
    }

    /** Returns the other surviving members. A removed node may still be in the inventory and have its data. */
    private List<String> joiners(SurvivorProbeResult observed, Survivor chosen) {
        List<String> joiners = observed.survivors().stream()
                .map(Survivor::node)
                .filter(node -> !node.equals(chosen.node()) && observed.isMember(node))
                .toList();
        NodeGroup.requireCanJoin(
                invocation,
                entry(chosen.node()),
                joiners.stream()
                        .map(node -> NodeStartupConfig.of(invocation.cluster(), entry(node)))
                        .toList());
        return joiners;
    }

    /** Suggests a restore instead if a backup has newer data than the selected survivor. */
    private Optional<String> newerBackupHint(SurvivorProbeResult observed, Survivor chosen, RepositoryOption candidate)
            throws IOException {
        List<CatalogEntry> present;
        BranchTree tree;
        try {
            Repository opened = candidate.open(invocation);
            present = opened.availableEntries();
            tree = BranchTree.read(opened);
        } catch (CtlException | IOException e) {
            if (repository.isGiven()) {
                throw e;
            }
            // An unavailable repository must not block the recovery.
            return Optional.of("UNKNOWN: whether a backup has newer data, because " + ErrorMessages.of(e));
        }

        BackupChainResolver chains = BackupChainResolver.of(present);
        List<BackupHistory> candidates = tree.candidates(chosen.clusterId());
        // At a fork, a higher epoch may be a rehearsal or an aborted restore.
        List<BackupHistory> continuations = candidates.stream()
                .filter(history -> candidates.size() == 1
                        || history.branches().stream().anyMatch(branch -> branch.epoch() == chosen.epoch()))
                .toList();
        Optional<CatalogEntry> newest = present.stream()
                .filter(entry -> entry.clusterId().equals(chosen.clusterId()))
                .filter(entry -> entry.epoch() <= observed.keptEpoch().orElse(Long.MAX_VALUE))
                .filter(entry -> continuations.stream().anyMatch(history -> history.contains(entry)))
                .filter(entry -> chains.chain(entry.id()).isPresent())
                .max(Comparator.comparingLong(CatalogEntry::epoch).thenComparing(CatalogEntry::last));
        return newest.filter(entry -> chosen.isBehind(entry.epoch(), entry.last()))
                .map(entry -> "ALTERNATIVE: backup " + entry.id() + " has newer data: index "
                        + entry.last().index()
                        + " of term " + entry.last().term() + ", " + Instant.ofEpochMilli(entry.lastStampMillis())
                        + ". To restore it instead: " + restoreCommands(observed, candidate, entry.id()));
    }
}
