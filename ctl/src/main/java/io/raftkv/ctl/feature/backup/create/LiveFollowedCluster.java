package io.raftkv.ctl.feature.backup.create;

import io.raftkv.api.cluster.BackupPosition;
import io.raftkv.api.cluster.BackupPositionsResponse;
import io.raftkv.ctl.base.client.BackupPositionClient;
import io.raftkv.ctl.base.client.BackupRequestOptions;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.cluster.SourceNode;
import io.raftkv.ctl.base.host.HostOutputRedactor;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.backup.BackupFetcher;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;

/** Implements {@link FollowedCluster} over HTTP. It probes all nodes only occasionally and after a failure. */
final class LiveFollowedCluster implements FollowedCluster {
    private static final Duration PROBE_INTERVAL = Duration.ofMinutes(1);

    /** Short enough to move on from a hung leader within one interval. */
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(3);

    private final Invocation invocation;
    private final BackupRequestOptions options;
    private List<BackupSourceAgent> sources = List.of();
    private volatile Deadline nextProbe = Deadline.in(Duration.ZERO);

    /** The ID under which the position is recorded. It changes if the repository is initialized again. */
    private UUID repository;

    private boolean reachable;

    LiveFollowedCluster(Invocation invocation, BackupRequestOptions options, UUID repository) {
        this.invocation = invocation;
        this.options = options;
        this.repository = repository;
    }

    @Override
    public BackupPositionsResponse state(long afterIndex) {
        reachable = true;
        try {
            if (nextProbe.isExpired()) {
                sources = SourceNode.inPreferenceOrder(invocation.clusterProbe().collect()).stream()
                        .map(source -> new BackupSourceAgent(
                                source.node().id(), source.why(), invocation.agentOf(source.node())))
                        .toList();
                nextProbe = Deadline.in(PROBE_INTERVAL);
            }
            return leader().read(afterIndex);
        } catch (CtlException e) {
            reachable = false;
            probeNextTime();
            invocation.reconnect(); // a client accepts only one epoch, and the context may list other nodes by now
            throw e;
        }
    }

    @Override
    public OptionalLong snapshotBytes() {
        try {
            long bytes = sources.get(0)
                    .agent()
                    .withTimeout(LEADER_TIMEOUT)
                    .stats()
                    .snapshot()
                    .lastSizeBytes();
            return bytes > 0 ? OptionalLong.of(bytes) : OptionalLong.empty();
        } catch (CtlException unavailable) {
            probeNextTime();
            return OptionalLong.empty();
        }
    }

    @Override
    public void record(BackupPosition position) {
        repository = position.repository();
        leader().put(position);
    }

    /** Adds an error to the recorded position, because a full or unreachable repository cannot store the error. */
    void recordError(String error) {
        if (!reachable) {
            return;
        }
        try {
            leader().read().find(repository).ifPresent(position -> {
                BackupPosition failed = position.withLastError(HostOutputRedactor.of(error));
                if (!failed.equals(position)) {
                    leader().put(failed);
                }
            });
        } catch (CtlException unavailable) {
            // The next failed step records its error.
        }
    }

    @Override
    public BackupFetcher fetcher(Duration span) {
        Duration timeout = Collections.max(
                List.of(invocation.timeout(), Collections.min(List.of(span, SourceNode.SNAPSHOT_TIMEOUT))));
        List<BackupSourceAgent> agents = sources.stream()
                .map(source -> new BackupSourceAgent(
                        source.nodeId(), source.reason(), source.agent().withTimeout(timeout)))
                .toList();
        return new HttpBackupFetcher(agents, options, selected -> {
            if (!selected.equals(agents.get(0))) {
                probeNextTime();
            }
        });
    }

    @Override
    public void release(UUID former) {
        leader().delete(former);
    }

    private BackupPositionClient leader() {
        return new BackupPositionClient(sources.get(sources.size() - 1)
                .agent()
                .withTimeout(invocation.explicitTimeout().orElse(LEADER_TIMEOUT)));
    }

    private void probeNextTime() {
        nextProbe = Deadline.in(Duration.ZERO);
    }
}
