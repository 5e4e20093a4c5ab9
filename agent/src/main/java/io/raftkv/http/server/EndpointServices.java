package io.raftkv.http.server;

import io.raftkv.history.HistoryRecorder;
import io.raftkv.limit.LimitLog;
import io.raftkv.node.BackupPositionService;
import io.raftkv.node.ConsulServices;
import io.raftkv.node.KvService;
import io.raftkv.node.NodeService;
import io.raftkv.node.RevisionServices;
import io.raftkv.node.cluster.LeaseService;
import io.raftkv.node.cluster.RecordService;
import io.raftkv.node.event.EventLog;
import io.raftkv.node.expiry.SessionService;
import io.raftkv.node.member.ClusterService;
import io.raftkv.node.token.TokenService;
import io.raftkv.node.watch.WatchHub;
import java.util.Optional;

/**
 * The node's services that the HTTP endpoints call.
 *
 * @param watches empty if watches are disabled
 */
public record EndpointServices(
        LimitLog limitLog,
        KvService kv,
        SessionService sessions,
        ConsulServices consul,
        RevisionServices revisions,
        ClusterService cluster,
        LeaseService leases,
        RecordService records,
        BackupPositionService backupPositions,
        TokenService tokens,
        NodeService node,
        Optional<WatchHub> watches,
        HistoryRecorder historyRecorder,
        EventLog eventLog) {}
