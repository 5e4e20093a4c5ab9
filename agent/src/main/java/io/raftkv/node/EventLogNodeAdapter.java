package io.raftkv.node;

import io.raftkv.api.ApiException;
import io.raftkv.api.event.EventRecord;
import io.raftkv.api.event.EventRecords;
import io.raftkv.command.Command;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.Mutation;
import io.raftkv.node.bootstrap.PeerClient;
import io.raftkv.node.cluster.LeaderTracker;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.NotServingReason;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.node.cluster.VersionedRecord;
import io.raftkv.node.event.EventTransport;
import io.raftkv.node.write.CommandSubmitter;
import io.raftkv.node.write.RequestTrace;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.RaftEngine;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Adapts this node to the interface that the event log uses. */
record EventLogNodeAdapter(
        NodeIdentity self,
        RaftEngine engine,
        ServingGate gate,
        LeaderTracker leadership,
        MemberRecordCache directory,
        CommandSubmitter writer,
        PeerClient client,
        Supplier<Optional<ApiException>> diskSpaceCheck)
        implements EventTransport {
    @Override
    public boolean isLeader() {
        return engine.isLeader();
    }

    @Override
    public Optional<ApiException> rejection() {
        return gate.rejectionIgnoringDrain().or(leadership::notLeader).or(diskSpaceCheck);
    }

    @Override
    public CompletableFuture<Void> write(List<Mutation> mutations) {
        return writer.submit(new Command.Write(KeyNamespace.SYSTEM, List.of(), mutations), new RequestTrace())
                .thenAccept(written -> {});
    }

    @Override
    public List<String> peers() {
        if (gate.isClosed(NotServingReason.STARTING)) {
            return List.of(); // The members of a restored state belong to another epoch or cluster.
        }
        String leader = engine.status().leader().map(PeerAddress::toString).orElse("");
        return directory.contents().members().values().stream()
                .map(VersionedRecord::value)
                .filter(member -> member.http() != null && !member.nodeId().equals(self.nodeId()))
                .sorted(Comparator.comparing(member -> !member.address().equals(leader)))
                .map(MemberRecord::http)
                .toList();
    }

    @Override
    public CompletableFuture<Void> send(String peer, List<EventRecord> records) {
        return client.submitEvents(peer, new EventRecords(records));
    }
}
