package io.raftkv.node.event;

import io.raftkv.api.ApiException;
import io.raftkv.api.event.EventRecord;
import io.raftkv.command.Mutation;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Carries event records to the Raft log. */
public interface EventTransport {
    boolean isLeader();

    /** Returns the reason that this node cannot propose records at the moment, if there is one. */
    Optional<ApiException> rejection();

    /** Proposes a write to the system key space. */
    CompletableFuture<Void> write(List<Mutation> mutations);

    /** Returns the other members' URLs, starting with the leader's if it is known. */
    List<String> peers();

    /** Sends records to a member, which forwards them unless it is the leader. */
    CompletableFuture<Void> send(String peer, List<EventRecord> records);
}
