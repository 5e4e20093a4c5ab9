package io.raftkv.http.endpoint;

import io.raftkv.api.kv.SessionApi;
import io.raftkv.command.ExpiryPolicy;
import io.raftkv.config.ValueParsers;
import io.raftkv.http.codec.QueryParameters;
import java.time.Duration;
import java.util.Optional;

/** Parses {@code ttl} and {@code session}, which have the same syntax in a query and in a batch. */
final class ExpiryParameterParser {
    static final String TTL = "ttl";
    static final String SESSION = "session";

    private ExpiryParameterParser() {}

    /** @return {@code null} if the query has neither parameter */
    static ExpiryPolicy of(QueryParameters query) {
        return of(query.text(TTL), query.text(SESSION), "query parameter '%s'");
    }

    /** @param nameTemplate the template that names the parameter in error messages, with {@code %s} for its name */
    static ExpiryPolicy of(Optional<String> ttl, Optional<String> session, String nameTemplate) {
        if (ttl.isPresent() && session.isPresent()) {
            throw QueryParameters.badRequest(nameTemplate.replace("%s", TTL)
                    + " cannot be combined with a session: a key expires either by its own TTL or with its session");
        }
        if (ttl.isPresent()) {
            return new ExpiryPolicy.Ttl(
                    ttl(ttl.get(), ExpiryPolicy.Ttl.MAX, "366d", nameTemplate).toMillis());
        }
        return session.map(id -> new ExpiryPolicy.Session(session(id, nameTemplate)))
                .orElse(null);
    }

    static Duration sessionTtl(QueryParameters query) {
        return query.text(TTL)
                .map(text -> ttl(text, SessionApi.SESSION_TTL_MAX, "10m", "query parameter '%s'"))
                .orElse(SessionApi.SESSION_TTL_DEFAULT);
    }

    static Optional<Long> session(QueryParameters query) {
        return query.text(SESSION).map(id -> session(id, "query parameter '%s'"));
    }

    private static long session(String id, String nameTemplate) {
        if (!id.matches("[1-9][0-9]{0,17}")) {
            throw QueryParameters.badRequest(
                    nameTemplate.replace("%s", SESSION) + " must be a session ID returned by POST /sessions");
        }
        return Long.parseLong(id);
    }

    private static Duration ttl(String text, Duration max, String maxText, String nameTemplate) {
        String errorMessage =
                nameTemplate.replace("%s", TTL) + " must be a duration from 1s to " + maxText + ", such as 30s or 5m";
        try {
            Duration ttl = ValueParsers.duration(text);
            if (ttl.compareTo(SessionApi.TTL_MIN) < 0 || ttl.compareTo(max) > 0) {
                throw QueryParameters.badRequest(errorMessage);
            }
            return ttl;
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw QueryParameters.badRequest(errorMessage);
        }
    }
}
