package io.raftkv.node;

import io.raftkv.api.ApiException;
import io.raftkv.api.event.EventRecord;
import io.raftkv.api.event.EventRecords;
import io.raftkv.command.Command;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.Mutation;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.NotServingReason;
import io.raftkv.node.cluster.VersionedRecord;
import io.raftkv.node.event.EventTransport;
import io.raftkv.node.write.RequestTrace;
import io.raftkv.raft.PeerAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Adapts this node to the interface that the event log uses. */
record EventLogNodeAdapter(LocalReplica replica, RaftSubsystem raft, StorageSubsystem storage)
        implements EventTransport {
    @Override
    public boolean isLeader() {
        return raft.engine.isLeader();
    }

    @Override
    public Optional<ApiException> rejection() {
        return replica.gate
                .rejectionIgnoringDrain()
                .or(raft.leaderTracker::notLeader)
                .or(storage::diskSpaceError);
    }

    @Override
    public CompletableFuture<Void> write(List<Mutation> mutations) {
        return raft.submitter
                .submit(new Command.Write(KeyNamespace.SYSTEM, List.of(), mutations), new RequestTrace())
                .thenAccept(written -> {});
    }

    @Override
    public List<String> peers() {
        if (replica.gate.isClosed(NotServingReason.STARTING)) {
            return List.of(); // The members of a restored state belong to another epoch or cluster.
        }
        String self = replica.resources.self().nodeId();
        String leader = raft.engine.status().leader().map(PeerAddress::toString).orElse("");
        return replica.caches.memberCache.contents().members().values().stream()
                .map(VersionedRecord::value)
                .filter(member -> member.http() != null && !member.nodeId().equals(self))
                .sorted(Comparator.comparing(member -> !member.address().equals(leader)))
                .map(MemberRecord::http)
                .toList();
    }

    @Override
    public CompletableFuture<Void> send(String peer, List<EventRecord> records) {
        return replica.peerClient.submitEvents(peer, new EventRecords(records));
    }
}
