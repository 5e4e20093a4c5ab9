package io.raftkv.ctl.feature.restore;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.service.config.NodeJoinSettings;
import io.raftkv.ctl.service.config.NodeStartupConfig;
import io.raftkv.ctl.service.repository.BackupChains;
import io.raftkv.ctl.service.repository.CatalogEntry;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Plans a recovery from what was found: which member to continue from, who joins in which order, and better options.
 *
 * @param use the member to go on from, where the operator chose one
 */
record RecoveryPlanner(Invocation invocation, Optional<String> use, RepositoryOption repository) {
    /** @param ran those that ran until they were stopped to be read */
    RecoveryParameters parameters(SurvivorProbeResult seen, List<String> ran) throws IOException {
        SurvivorSelection choice = SurvivorSelection.among(seen.survivors(), use);
        Survivor chosen = choice.chosen();
        List<String> remarks = new ArrayList<>(choice.remarks());
        backupAhead(chosen).ifPresent(remarks::add);
        List<RestoreDestination> places = new ArrayList<>();
        places.add(place(chosen.node(), false, seen, ran));
        for (String joiner : joiners(seen, chosen)) {
            places.add(place(joiner, true, seen, ran));
        }
        SurvivorLogExtent extent = chosen.extent();
        SurvivorPosition point = new SurvivorPosition(
                seen.isExact(),
                extent.index(),
                chosen.reach(),
                extent.keyCount(),
                extent.committed() < extent.index() ? extent.committed() + 1 : null);
        return new RecoveryParameters(
                invocation.context().name(),
                clusterId(seen),
                chosen.epoch(),
                point,
                places,
                seen.loss().missing(),
                remarks);
    }

    /** @return {@code null} while no survivor tells it */
    private static String clusterId(SurvivorProbeResult seen) {
        return seen.survivors().stream()
                .map(Survivor::clusterId)
                .filter(id -> id != null)
                .findFirst()
                .orElse(null);
    }

    private NodeEntry entry(String node) {
        return invocation.context().node(node).orElseThrow();
    }

    private RestoreDestination place(String node, boolean joins, SurvivorProbeResult seen, List<String> ran)
            throws IOException {
        ManagedNode there = invocation.cluster().node(entry(node));
        Optional<Path> aside = joins ? there.files().asideFor(there.dataDirectory()) : Optional.empty();
        return new RestoreDestination(
                node,
                there.dataDirectory().toString(),
                aside.map(Path::toString).orElse(null),
                ran.contains(node) || seen.running().contains(node));
    }

    private List<String> joiners(SurvivorProbeResult seen, Survivor chosen) {
        List<NodeJoinSettings> joiners = seen.survivors().stream()
                .map(Survivor::node)
                .filter(node -> !node.equals(chosen.node()))
                .map(node -> NodeStartupConfig.of(
                                invocation.client(), invocation.hosts(), invocation.output(), entry(node))
                        .joiner())
                .toList();
        Set<String> lost = seen.loss().missing().stream()
                .flatMap(node -> invocation.context().node(node).stream())
                .map(NodeStartupConfig::url)
                .collect(Collectors.toSet());
        return JoinOrder.of(NodeStartupConfig.url(entry(chosen.node())), joiners, lost);
    }

    /** A backup that holds more than any survivor is the better thing to go on from. */
    private Optional<String> backupAhead(Survivor chosen) throws IOException {
        Repository opened;
        try {
            opened = repository.open(invocation);
        } catch (CtlException | IOException e) {
            if (repository.isGiven()) {
                throw e;
            }
            boolean none = e instanceof CtlException known
                    && known.exitCode() == ExitCode.USAGE
                    && invocation.contextStore().repositories().isEmpty();
            return none // that must not stop anybody
                    ? Optional.empty()
                    : Optional.of("UNKNOWN: whether a backup has newer data, because " + ErrorMessages.of(e));
        }
        List<CatalogEntry> present = opened.present();
        BackupChains chains = BackupChains.of(present);
        Optional<CatalogEntry> furthest = present.stream()
                .filter(entry -> entry.clusterId().equals(chosen.clusterId()))
                .filter(entry -> chains.chain(entry.id()).isPresent())
                .max(Comparator.comparingLong(CatalogEntry::epoch).thenComparing(CatalogEntry::last));
        return furthest.filter(entry -> chosen.isBehind(entry.epoch(), entry.last()))
                .map(entry -> "ALTERNATIVE: backup " + entry.id() + " has newer data: index "
                        + entry.last().index()
                        + " of term " + entry.last().term() + ", " + Instant.ofEpochMilli(entry.lastStampMillis())
                        + ". To restore it instead: raftkvctl restore plan " + entry.id() + " --repo "
                        + opened.location());
    }
}
