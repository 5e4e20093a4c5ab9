package io.raftkv.http.endpoint;

import io.raftkv.api.Role;
import io.raftkv.api.kv.SessionApi;
import io.raftkv.api.kv.SessionResponse;
import io.raftkv.api.kv.SessionsResponse;
import io.raftkv.auth.Caller;
import io.raftkv.command.Bytes;
import io.raftkv.command.SessionOptions;
import io.raftkv.http.Exchange;
import io.raftkv.http.codec.PercentEncoding;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.metrics.Metrics;
import io.raftkv.metrics.MetricsCatalog;
import io.raftkv.node.expiry.ActiveSession;
import io.raftkv.node.expiry.SessionService;
import io.raftkv.node.expiry.SessionWithKeys;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Serves {@code /sessions}. The leader handles every request, because only it knows when a session was renewed. */
public final class SessionEndpoints {
    private static final int KEYS_MAX = 1000;

    private final SessionService sessions;

    public SessionEndpoints(SessionService sessions) {
        this.sessions = sessions;
    }

    public void register(Metrics metrics) {
        metrics.gauge(MetricsCatalog.SESSIONS, () -> sessions.stats().sessions());
        metrics.counter(MetricsCatalog.SESSION_RENEWALS, () -> sessions.stats().renewed(), "renewed");
        metrics.counter(MetricsCatalog.SESSION_RENEWALS, () -> sessions.stats().lost(), "lost");
        metrics.counter(MetricsCatalog.SESSIONS_ENDED, () -> sessions.stats().closed(), "closed");
        metrics.counter(MetricsCatalog.SESSIONS_ENDED, () -> sessions.stats().expired(), "expired");
        metrics.counter(MetricsCatalog.EXPIRED_KEYS, () -> sessions.stats().expiredKeys());
        metrics.gauge(MetricsCatalog.EXPIRY_BACKLOG, () -> sessions.stats().backlogMillis() / 1000.0);
    }

    void open(Exchange exchange) {
        if (exchange.body().length > 0) {
            throw QueryParameters.badRequest("this route accepts no body: use POST /sessions?ttl=30s&name=NAME");
        }
        Duration ttl = ExpiryParameterParser.sessionTtl(exchange.parameters());
        String name = name(exchange.parameters().bytes("name").orElse(Bytes.EMPTY));
        if (exchange.tryMarkSubmitted()) {
            exchange.respondWhen(
                    sessions.open(exchange.caller(), ttl, name),
                    session -> exchange.respondJson(201, briefResponse(session)));
        }
    }

    private static String name(Bytes name) {
        return TextOrBase64Codec.text(name)
                .filter(text -> name.length() <= SessionApi.NAME_BYTES_MAX
                        && text.chars().noneMatch(Character::isISOControl))
                .orElseThrow(
                        () -> QueryParameters.badRequest("query parameter 'name' must be one line of text, of at most "
                                + SessionApi.NAME_BYTES_MAX + " bytes"));
    }

    void renew(Exchange exchange) {
        long id = id(exchange);
        if (exchange.tryMarkSubmitted()) {
            exchange.respondWhen(
                    sessions.renew(exchange.caller(), id),
                    session -> exchange.respondJson(200, briefResponse(session)));
        }
    }

    void close(Exchange exchange) {
        long id = id(exchange);
        if (exchange.tryMarkSubmitted()) {
            exchange.respondWhen(
                    sessions.close(exchange.caller(), id), closed -> exchange.respond(204, null, Exchange.EMPTY));
        }
    }

    void show(Exchange exchange) {
        QueryParameters query = exchange.parameters();
        Optional<Long> id = ExpiryParameterParser.session(query);
        if (id.isPresent()) {
            exchange.respondWhen(
                    sessions.describe(exchange.caller(), id.get(), KEYS_MAX + 1),
                    sessionWithKeys -> exchange.respondJson(200, withKeys(sessionWithKeys, exchange.caller())));
            return;
        }
        int limit = query.integer("limit", ListEndpoint.LIMIT_DEFAULT, 1, ListEndpoint.LIMIT_MAX);
        exchange.respondWhen(
                sessions.list(exchange.caller(), query.nonNegativeLong("after").orElse(0L), limit + 1), listed -> {
                    List<SessionResponse> page = listed.stream()
                            .limit(limit)
                            .map(session -> fullResponse(session, null, null))
                            .toList();
                    exchange.respondJson(200, new SessionsResponse(page, listed.size() > limit));
                });
    }

    private static long id(Exchange exchange) {
        return ExpiryParameterParser.session(exchange.parameters())
                .orElseThrow(() -> QueryParameters.badRequest("query parameter 'session' is missing"));
    }

    private static SessionResponse briefResponse(ActiveSession session) {
        return new SessionResponse(
                Long.toString(session.id()), session.ttlMillis(), null, null, null, null, null, null, null);
    }

    private static SessionResponse withKeys(SessionWithKeys sessionWithKeys, Caller caller) {
        List<String> keys = sessionWithKeys.keys().stream()
                .limit(KEYS_MAX)
                .filter(key -> AuthorizingKvService.permits(caller, Role.READ, key))
                .map(key -> TextOrBase64Codec.text(key).orElseGet(() -> PercentEncoding.encode(key)))
                .toList();
        return fullResponse(
                sessionWithKeys.session(), keys, sessionWithKeys.keys().size() > KEYS_MAX);
    }

    private static SessionResponse fullResponse(ActiveSession session, List<String> keys, Boolean hasMore) {
        Optional<SessionOptions> options = Optional.ofNullable(session.options());
        return new SessionResponse(
                Long.toString(session.id()),
                session.ttlMillis(),
                session.name(),
                session.by().isEmpty() ? null : session.by(),
                session.ttlMillis() == 0 ? null : session.expiresInMillis(),
                keys,
                hasMore,
                options.map(each -> each.releasesKeys() ? SessionResponse.RELEASE : SessionResponse.DELETE)
                        .orElse(null),
                options.map(SessionOptions::effectiveLockDelayMillis).orElse(null));
    }
}
