package io.raftkv.ctl.kv;

import io.raftkv.api.ExitCode;
import io.raftkv.api.NodeApi.WalResponse;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.BackupProgress;
import io.raftkv.backup.BackupStart.Continuation;
import io.raftkv.ctl.backup.KeyFileOption;
import io.raftkv.ctl.backup.RepositoryOption;
import io.raftkv.ctl.backup.TemporaryPlace;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.client.AgentClient;
import io.raftkv.ctl.client.BackupStream;
import io.raftkv.ctl.client.BackupStream.BackupTerms;
import io.raftkv.ctl.cluster.ClusterStatus;
import io.raftkv.ctl.cluster.SourceNode;
import io.raftkv.ctl.context.ContextFile.NamedRepository;
import io.raftkv.ctl.context.ContextStore.NoContextChosenException;
import io.raftkv.ctl.kv.HistoryPlan.LivingLog;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.output.PlaceException;
import io.raftkv.ctl.repository.CatalogueEntry;
import io.raftkv.ctl.repository.Repository;
import io.raftkv.disk.LocalDisk;
import io.raftkv.snapshot.FileDigest;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Where the past of a cluster is kept: in the backups of a repository, and in the log of a node. Either may be missing.
 *
 * @param nobody why no node gives its log
 * @param unreachable why the repository cannot be read, for example because its disk is not mounted
 */
record HistorySources(
        Optional<Archives> archives,
        Optional<LivingNode> living,
        Optional<CtlException> nobody,
        Optional<CtlException> unreachable) {

    static HistorySources find(Invocation invocation, RepositoryOption repository, KeyFileOption keyFile)
            throws IOException {
        Optional<ClusterStatus> status = status(invocation);
        Optional<LivingNode> living = Optional.empty();
        Optional<CtlException> nobody = Optional.empty();
        try {
            if (status.isPresent()) {
                living = Optional.of(LivingNode.choose(invocation, status.get()));
            }
        } catch (CtlException e) {
            nobody = Optional.of(e);
        }
        Optional<String> cluster = invocation.pinnedCluster().or(() -> status.map(ClusterStatus::clusterId));
        try {
            Optional<Archives> archives = Archives.find(invocation, repository, keyFile, cluster);
            return new HistorySources(archives, living, nobody, Optional.empty());
        } catch (CtlException e) {
            return withoutArchives(living, nobody, repository, e);
        } catch (PlaceException e) {
            CtlException away =
                    new CtlException(e.exitCode(), e.getMessage(), e.remedy().orElse(null), e);
            return withoutArchives(living, nobody, repository, away);
        }
    }

    /** Nobody can say "without the repository": where a node answers, that is better than nothing. */
    private static HistorySources withoutArchives(
            Optional<LivingNode> living, Optional<CtlException> nobody, RepositoryOption repository, CtlException why) {
        if (living.isEmpty() || repository.isGiven() || why.exitCode() == ExitCode.USAGE) {
            throw why;
        }
        return new HistorySources(Optional.empty(), living, nobody, Optional.of(why));
    }

    /** A machine that only has the backups need not know any cluster. */
    private static Optional<ClusterStatus> status(Invocation invocation) {
        try {
            return Optional.of(invocation.survey().take());
        } catch (NoContextChosenException backupsOnly) {
            return Optional.empty();
        }
    }

    /**
     * The backups of one cluster.
     *
     * @param all in the catalogue, also those whose archive is missing
     * @param present with an archive of the right size
     * @param configured key file of the repository in the context file
     */
    record Archives(
            Repository repository,
            List<CatalogueEntry> all,
            List<CatalogueEntry> present,
            KeyFileOption option,
            Optional<Path> configured,
            Optional<BackupKey> key) {

        private static Optional<Archives> find(
                Invocation invocation, RepositoryOption option, KeyFileOption keyFile, Optional<String> known)
                throws IOException {
            Optional<NamedRepository> location = location(invocation, option);
            if (location.isEmpty()) {
                return Optional.empty();
            }
            Repository repository = RepositoryOption.open(invocation, location.get());
            List<CatalogueEntry> all = repository.catalogue().entries();
            List<String> clusters =
                    all.stream().map(CatalogueEntry::clusterId).distinct().toList();
            if (known.isEmpty() && clusters.size() > 1) {
                throw new CtlException(
                        ExitCode.USAGE,
                        repository.location() + " has backups of " + clusters.size()
                                + " clusters, and no node is reachable to identify this cluster",
                        "set the cluster ID in a context: raftkvctl context add NAME --cluster-id " + clusters.get(0)
                                + " --endpoints URL");
            }
            String cluster = known.or(() -> clusters.stream().findFirst()).orElse("");
            if (!clusters.isEmpty() && !clusters.contains(cluster)) {
                invocation.output().remark(repository.location() + " only has backups of other clusters");
            }
            Optional<Path> configured = location.get().keyFile();
            Optional<Path> file = keyFile.file(invocation, configured);
            return Optional.of(new Archives(
                    repository,
                    of(cluster, all),
                    of(cluster, repository.present()),
                    keyFile,
                    configured,
                    file.isEmpty() ? Optional.empty() : Optional.of(BackupKey.read(file.get()))));
        }

        private static List<CatalogueEntry> of(String cluster, List<CatalogueEntry> entries) {
            return entries.stream()
                    .filter(entry -> entry.clusterId().equals(cluster))
                    .toList();
        }

        /** Whoever has no repository at all still has the log of the nodes. */
        private static Optional<NamedRepository> location(Invocation invocation, RepositoryOption option) {
            try {
                return Optional.of(option.location(invocation));
            } catch (CtlException e) {
                boolean none = e.exitCode() == ExitCode.USAGE
                        && invocation.contextStore().repositories().isEmpty();
                if (none) {
                    return Optional.empty();
                }
                throw e;
            }
        }

        /** An archive as a file on this machine. */
        Path file(CatalogueEntry entry) throws IOException {
            Path file = repository.file(entry);
            option.requireEncrypted(configured, List.of(file));
            return file;
        }
    }

    /**
     * The node whose log reaches back furthest.
     *
     * @param agent only this one
     * @param led whether a leader can confirm that it has everything that was acknowledged
     */
    record LivingNode(String id, AgentClient agent, LivingLog log, boolean led) {

        /** @throws CtlException if there is none */
        private static LivingNode choose(Invocation invocation, ClusterStatus status) {
            if (status.clusterId() == null || status.epoch() == null) {
                throw new CtlException(
                        ExitCode.FAILURE, "no node is reachable", "raftkvctl status --context " + status.name());
            }
            boolean led = status.hasLeader();
            List<SourceNode> nodes = led ? SourceNode.inOrder(status) : SourceNode.furthestFirst(status);
            Duration patience = invocation.givenTimeout().orElse(SourceNode.SNAPSHOT_WITHIN);
            Optional<LivingNode> best = Optional.empty();
            Optional<CtlException> refusal = Optional.empty();
            for (SourceNode node : nodes) {
                AgentClient agent = invocation.agentOf(node.node());
                try {
                    WalResponse wal = agent.withTimeout(invocation.timeout()).wal();
                    if (best.isEmpty() || wal.firstIndex() < best.get().log().firstIndex()) {
                        LivingLog log = new LivingLog(status.epoch(), wal.firstIndex(), wal.sizeBytes());
                        best = Optional.of(new LivingNode(node.node().id(), agent.withTimeout(patience), log, led));
                    }
                } catch (CtlException e) {
                    refusal = Optional.of(e);
                }
            }
            Optional<CtlException> why = refusal;
            return best.orElseThrow(why::orElseThrow);
        }

        /** Why there may be more than it tells. */
        Optional<CtlException> doubt() {
            return led
                    ? Optional.empty()
                    : Optional.of(new CtlException(
                            ExitCode.NO_LEADER,
                            "the cluster has no leader, so other nodes may have newer writes than " + id));
        }

        /**
         * Brings its log here.
         *
         * @param after the backup whose end it is to follow
         * @param past without that: whether all is wanted that the node has, or only its state of now
         * @param file that does not exist
         */
        void fetch(Optional<Continuation> after, boolean past, Path file, BackupProgress progress) throws IOException {
            BackupTerms terms = new BackupTerms(!led, 0);
            try (BackupStream stream = past && after.isEmpty() ? agent.pastBackup(terms) : agent.backup(terms, after)) {
                TemporaryPlace.requireRoom(file.getParent(), 2 * stream.contentBytes());
                try (OutputStream target = Files.newOutputStream(file)) {
                    stream.copyTo(target, done -> progress.progress(done, Math.max(done, stream.contentBytes())));
                }
                stream.requireArrived(FileDigest.sha256(new LocalDisk(), file));
            }
        }
    }
}
