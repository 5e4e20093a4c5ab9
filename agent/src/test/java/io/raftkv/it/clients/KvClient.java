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

/** Sends each request once, and records its outcome in a history. The error code determines an error's effect. */
public final class KvClient {
    /** Exceeds the nodes' {@code limits.request_timeout}, so that their own error responses arrive. */
    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(8);

    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(500);

    private final History history;
    private final List<KvProtocol> protocols;
    private final Optional<EtcdKvClient> etcd;
    private final Duration timeout;
    private final NamedCounters withoutEffect;

    /** @param staleReads reads are sent with {@code consistency=stale}, and recorded as if they were not */
    public KvClient(History history, boolean staleReads) {
        this(history, List.of(new NativeKvProtocol(staleReads)), Optional.empty(), LONG_TIMEOUT, new NamedCounters());
    }

    private KvClient(
            History history,
            List<KvProtocol> protocols,
            Optional<EtcdKvClient> etcd,
            Duration timeout,
            NamedCounters withoutEffect) {
        this.history = history;
        this.protocols = protocols;
        this.etcd = etcd;
        this.timeout = timeout;
        this.withoutEffect = withoutEffect;
    }

    /** Returns a client that sends about half of its requests through the Consul API. */
    KvClient withConsulApi() {
        return new KvClient(history, List.of(protocols.get(0), new ConsulKvProtocol()), etcd, timeout, withoutEffect);
    }

    /** Returns a client that sends a third of its requests through the etcd API. */
    KvClient withEtcdApi(EtcdKvClient client) {
        return new KvClient(history, protocols, Optional.of(client), timeout, withoutEffect);
    }

    /** Returns a client with a short timeout, so that a paused node finds recent reads when it resumes. */
    KvClient withShortTimeout() {
        return new KvClient(history, protocols, etcd, SHORT_TIMEOUT, withoutEffect);
    }

    /** Returns the number of failed requests by cause. */
    NamedCounters withoutEffect() {
        return withoutEffect;
    }

    /** Returns the outcome, or empty if the request failed or its outcome is unknown. */
    Optional<Outcome> execute(String client, Server node, Request request) {
        if (etcd.isPresent() && history.size() % 3 == 0) {
            return etcd.get().run(node, request, timeout, history.begin(client + "@" + node.id() + "/etcd", request));
        }
        KvProtocol protocol = protocols.get(history.size() % protocols.size());
        ApiCall call = protocol.encode(request);
        History.Pending pending = history.begin(client + "@" + node.id() + call.path(), request);
        TestResponse response;
        try {
            response = call.sendTo(node, timeout);
        } catch (ConnectException | HttpConnectTimeoutException notSent) {
            withoutEffect.count("not connected");
            return Optional.empty();
        } catch (IOException unanswered) {
            // A write without a response may still have been applied.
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
