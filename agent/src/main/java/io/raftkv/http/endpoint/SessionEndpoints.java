package io.raftkv.http.endpoint;

import io.raftkv.api.Role;
import io.raftkv.api.kv.SessionApi;
import io.raftkv.api.kv.SessionResponse;
import io.raftkv.api.kv.SessionsResponse;
import io.raftkv.auth.Caller;
import io.raftkv.command.Bytes;
import io.raftkv.http.Exchange;
import io.raftkv.http.PercentEncoding;
import io.raftkv.http.QueryParameters;
import io.raftkv.metrics.Metrics;
import io.raftkv.metrics.MetricsCatalog;
import io.raftkv.node.expiry.ActiveSession;
import io.raftkv.node.expiry.SessionService;
import io.raftkv.node.expiry.SessionWithKeys;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** {@code /sessions}. The leader serves all of it: only it knows when a session was renewed. */
public final class SessionEndpoints {
    private static final int KEYS_MAX = 1000;

    private final SessionService sessions;

    public SessionEndpoints(SessionService sessions) {
        this.sessions = sessions;
    }

    public void register(Metrics metrics) {
        metrics.gauge(MetricsCatalog.SESSIONS, () -> sessions.figures().sessions());
        metrics.counter(
                MetricsCatalog.SESSION_RENEWALS, () -> sessions.figures().renewed(), "renewed");
        metrics.counter(
                MetricsCatalog.SESSION_RENEWALS, () -> sessions.figures().lost(), "lost");
        metrics.counter(MetricsCatalog.SESSIONS_ENDED, () -> sessions.figures().closed(), "closed");
        metrics.counter(MetricsCatalog.SESSIONS_ENDED, () -> sessions.figures().expired(), "expired");
        metrics.counter(MetricsCatalog.EXPIRED_KEYS, () -> sessions.figures().expiredKeys());
        metrics.gauge(MetricsCatalog.EXPIRY_BACKLOG, () -> sessions.figures().backlogMillis() / 1000.0);
    }

    void open(Exchange exchange) {
        if (exchange.body().length > 0) {
            throw QueryParameters.bad("this route accepts no body: use POST /sessions?ttl=30s&name=NAME");
        }
        Duration ttl = TtlParameters.ofSession(exchange.parameters());
        String name = name(exchange.parameters().bytes("name").orElse(Bytes.EMPTY));
        if (exchange.handOver()) {
            exchange.answerWhen(
                    sessions.open(exchange.caller(), ttl, name, exchange.trace()),
                    session -> exchange.answerJson(201, brief(session)));
        }
    }

    private static String name(Bytes name) {
        return TextEncoding.text(name)
                .filter(text -> name.length() <= SessionApi.NAME_BYTES_MAX
                        && text.chars().noneMatch(Character::isISOControl))
                .orElseThrow(() -> QueryParameters.bad("query parameter 'name' must be one line of text, of at most "
                        + SessionApi.NAME_BYTES_MAX + " bytes"));
    }

    void renew(Exchange exchange) {
        long id = id(exchange);
        if (exchange.handOver()) {
            exchange.answerWhen(
                    sessions.renew(exchange.caller(), id), session -> exchange.answerJson(200, brief(session)));
        }
    }

    void close(Exchange exchange) {
        long id = id(exchange);
        if (exchange.handOver()) {
            exchange.answerWhen(
                    sessions.close(exchange.caller(), id), closed -> exchange.answer(204, null, Exchange.EMPTY));
        }
    }

    void show(Exchange exchange) {
        QueryParameters query = exchange.parameters();
        Optional<Long> id = TtlParameters.session(query);
        if (id.isPresent()) {
            exchange.answerWhen(
                    sessions.describe(exchange.caller(), id.get(), KEYS_MAX + 1),
                    described -> exchange.answerJson(200, withKeys(described, exchange.caller())));
            return;
        }
        int limit = query.integer("limit", ListEndpoint.LIMIT_DEFAULT, 1, ListEndpoint.LIMIT_MAX);
        exchange.answerWhen(
                sessions.list(exchange.caller(), query.count("after").orElse(0L), limit + 1), found -> {
                    List<SessionResponse> page = found.stream()
                            .limit(limit)
                            .map(session -> whole(session, null, null))
                            .toList();
                    exchange.answerJson(200, new SessionsResponse(page, found.size() > limit));
                });
    }

    private static long id(Exchange exchange) {
        return TtlParameters.session(exchange.parameters())
                .orElseThrow(() -> QueryParameters.bad("query parameter 'session' is missing"));
    }

    private static SessionResponse brief(ActiveSession session) {
        return new SessionResponse(Long.toString(session.id()), session.ttlMillis(), null, null, null, null, null);
    }

    private static SessionResponse withKeys(SessionWithKeys described, Caller caller) {
        List<String> keys = described.keys().stream()
                .limit(KEYS_MAX)
                .filter(key -> AuthorizingKvService.may(caller, Role.READ, key))
                .map(key -> TextEncoding.text(key).orElseGet(() -> PercentEncoding.encode(key)))
                .toList();
        return whole(described.session(), keys, described.keys().size() > KEYS_MAX);
    }

    private static SessionResponse whole(ActiveSession session, List<String> keys, Boolean hasMore) {
        return new SessionResponse(
                Long.toString(session.id()),
                session.ttlMillis(),
                session.name(),
                session.by().isEmpty() ? null : session.by(),
                session.expiresInMillis(),
                keys,
                hasMore);
    }
}
