package io.raftkv.it.clients;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.RequestEffect;
import io.raftkv.it.cluster.Server;
import io.raftkv.it.cluster.TestResponse;
import io.raftkv.linearizability.History;
import io.raftkv.linearizability.Outcome;
import io.raftkv.linearizability.Request;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Carries out requests over HTTP, once each, and records what the answers say by the agent's own table of errors. */
public final class KvClient {
    /** Longer than {@code limits.request_timeout} of the nodes, so that what they know is told. */
    private static final Duration PATIENT = Duration.ofSeconds(8);

    private static final Duration IMPATIENT = Duration.ofMillis(500);

    private final History history;
    private final List<KvProtocol> protocols;
    private final Optional<EtcdKvClient> etcd;
    private final Duration answerWithin;
    private final NamedCounters withoutEffect;

    /** @param staleReads reads are sent with {@code consistency=stale}, and recorded as if they were not */
    public KvClient(History history, boolean staleReads) {
        this(history, List.of(new NativeKvProtocol(staleReads)), Optional.empty(), PATIENT, new NamedCounters());
    }

    private KvClient(
            History history,
            List<KvProtocol> protocols,
            Optional<EtcdKvClient> etcd,
            Duration answerWithin,
            NamedCounters withoutEffect) {
        this.history = history;
        this.protocols = protocols;
        this.etcd = etcd;
        this.answerWithin = answerWithin;
        this.withoutEffect = withoutEffect;
    }

    /** Returns a client that sends about half of its requests through the Consul API. */
    KvClient withConsulApi() {
        return new KvClient(
                history, List.of(protocols.get(0), new ConsulKvProtocol()), etcd, answerWithin, withoutEffect);
    }

    /** Returns a client that sends a third of its requests through the etcd API. */
    KvClient withEtcdApi(EtcdKvClient client) {
        return new KvClient(history, protocols, Optional.of(client), answerWithin, withoutEffect);
    }

    /** The same for reads that give up soon: a node that was paused meets young ones when it wakes up. */
    KvClient impatient() {
        return new KvClient(history, protocols, etcd, IMPATIENT, withoutEffect);
    }

    /** Why requests were refused that certainly had no effect, and how often. */
    NamedCounters withoutEffect() {
        return withoutEffect;
    }

    /** @return what was told; empty when that is nothing about the keys */
    Optional<Outcome> carryOut(String client, Server node, Request request) {
        if (etcd.isPresent() && history.size() % 3 == 0) {
            return etcd.get()
                    .run(node, request, answerWithin, history.begin(client + "@" + node.id() + "/etcd", request));
        }
        KvProtocol protocol = protocols.get(history.size() % protocols.size());
        ApiCall call = protocol.encode(request);
        History.Pending pending = history.begin(client + "@" + node.id() + call.path(), request);
        TestResponse response;
        try {
            response = call.sendTo(node, answerWithin);
        } catch (ConnectException | HttpConnectTimeoutException notSent) {
            withoutEffect.count("not connected");
            return Optional.empty();
        } catch (IOException unanswered) {
            // Nobody was told anything: of a read there is nothing to judge.
            pending.unknown();
            return Optional.empty();
        }
        Optional<ErrorCode> error = protocol.error(response);
        if (error.isEmpty()) {
            Outcome outcome = protocol.outcome(request, response);
            pending.returned(outcome);
            return Optional.of(outcome);
        }
        ErrorCode code = error.get();
        if (code.effect() == RequestEffect.UNKNOWN) {
            pending.unknown();
        }
        if (response.status() < 500 || code == ErrorCode.INTERNAL) {
            throw new AssertionError(node.id() + " answered a well-formed request with " + response);
        }
        withoutEffect.count(code.name());
        return Optional.empty();
    }
}
