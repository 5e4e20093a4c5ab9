package io.raftkv.http.endpoint;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.kv.KeyFlags;
import io.raftkv.api.kv.SessionApi;
import io.raftkv.command.Bytes;
import io.raftkv.command.CommandResult;
import io.raftkv.command.Condition;
import io.raftkv.command.KeyRange;
import io.raftkv.command.Mutation;
import io.raftkv.command.MutationResult;
import io.raftkv.http.Exchange;
import io.raftkv.http.codec.ApiHeaders;
import io.raftkv.http.codec.PercentEncoding;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.http.dispatch.RouteTable;
import io.raftkv.node.ReadConsistency;
import io.raftkv.statemachine.KeyExpiry;
import io.raftkv.statemachine.StoredValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;

/** Serves {@code /keys/{key}}, which reads, writes or deletes one value as raw bytes. */
public final class KeyEndpoints {
    /** The maximum number of attempts for a write whose key changes between reading the revision and writing. */
    static final int ATTEMPTS_MAX = 8;

    private final AuthorizingKvService kv;
    private final WatchWriteScheduler writeScheduler;
    private final LockWaitQueue lockWaitQueue;
    private final int keySizeBytesMax;

    public KeyEndpoints(AuthorizingKvService kv, WatchWriteScheduler writeScheduler, int keySizeBytesMax) {
        this.kv = kv;
        this.writeScheduler = writeScheduler;
        this.lockWaitQueue = new LockWaitQueue(kv, writeScheduler);
        this.keySizeBytesMax = keySizeBytesMax;
    }

    void get(Exchange exchange) {
        Bytes key = key(exchange);
        ReadConsistency consistency = ConsistencyParameterParser.parse(exchange);
        Preconditions preconditions = Preconditions.of(exchange.request().getHeaders());
        HttpField type = contentType(exchange);
        Optional<Duration> waitTimeout = exchange.parameters().waitTimeout();
        Consumer<Optional<StoredValue>> respond = stored -> respond(exchange, preconditions, type, stored);
        Optional<Long> revision = exchange.parameters().nonNegativeLong("revision");
        if (revision.isPresent()) {
            if (waitTimeout.isPresent()) {
                throw QueryParameters.badRequest("query parameter 'wait' cannot be combined with 'revision'");
            }
            exchange.respondWhen(kv.getAt(exchange, key, revision.get(), consistency), respond);
        } else if (waitTimeout.isEmpty()) {
            exchange.respondWhen(kv.get(exchange.caller(), key, consistency, exchange.trace()), respond);
        } else if (consistency == ReadConsistency.STALE) {
            throw QueryParameters.badRequest(
                    "query parameter 'wait' cannot be combined with consistency=stale: a partitioned"
                            + " node would report that nothing has changed");
        } else {
            new BlockingRead<Optional<StoredValue>>(
                            exchange,
                            kv.watchHub(),
                            writeScheduler,
                            KeyRange.only(key),
                            level -> kv.get(exchange.caller(), key, level, exchange.trace()),
                            stored -> preconditions.isUnchanged(
                                    stored.map(StoredValue::revision).orElse(0L)),
                            respond)
                    .begin(waitTimeout.get());
        }
    }

    private void respond(Exchange exchange, Preconditions preconditions, HttpField type, Optional<StoredValue> stored) {
        long revision = stored.map(StoredValue::revision).orElse(0L);
        if (!preconditions.ifMatchHolds(revision)) {
            conditionFailed(exchange, revision);
        } else if (stored.isEmpty()) {
            exchange.error(ErrorCode.KEY_NOT_FOUND, "no such key", null);
        } else {
            if (stored.get().expiry() != null) {
                exchange.response().header(expiryHeader(stored.get().expiry()));
            }
            if (stored.get().flags() != 0) {
                exchange.response()
                        .header(new HttpField(
                                KeyFlags.HEADER, KeyFlags.format(stored.get().flags())));
            }
            if (preconditions.ifNoneMatchHolds(revision)) {
                exchange.respond(200, type, stored.get().value().unsafeArray(), ApiHeaders.etag(revision));
            } else {
                exchange.respond(304, null, Exchange.EMPTY, ApiHeaders.etag(revision));
            }
        }
    }

    private HttpField expiryHeader(KeyExpiry expiry) {
        return switch (expiry.kind()) {
            case SESSION -> new HttpField(SessionApi.SESSION, Long.toString(expiry.number()));
            case LOCK -> new HttpField(SessionApi.HOLDER, Long.toString(expiry.number()));
            case DEADLINE ->
                new HttpField(SessionApi.EXPIRES_IN, Long.toString((kv.millisUntil(expiry.number()) + 999) / 1000));
        };
    }

    /** Returns the requested content type. Types that a browser would execute or render as a page are not offered. */
    private static HttpField contentType(Exchange exchange) {
        Optional<String> type = exchange.parameters().text("type");
        if (type.isPresent() && !type.get().equals("json")) {
            throw QueryParameters.badRequest("query parameter 'type' must be json");
        }
        return type.isPresent() ? Exchange.JSON : Exchange.BINARY;
    }

    void put(Exchange exchange) {
        if (exchange.header(HttpHeader.CONTENT_RANGE) != null) {
            throw new ApiException(
                    ErrorCode.BAD_REQUEST, "a value can only be replaced as a whole: Content-Range is not allowed");
        }
        requirePlainBody(exchange);
        Bytes key = key(exchange);
        Mutation put = new Mutation.Put(
                key,
                Bytes.wrap(exchange.body()),
                ExpiryParameterParser.of(exchange.parameters()),
                FlagsParameterParser.of(exchange.parameters()));
        Runnable write = () -> write(
                exchange,
                key,
                put,
                written -> exchange.respond(201, null, Exchange.EMPTY, ApiHeaders.etag(written.revision())));
        Optional<Duration> waitTimeout = exchange.parameters().waitTimeout();
        // An already waiting request returns here if this node became leader while the request was being forwarded.
        if (waitTimeout.isEmpty() || exchange.isWaiting()) {
            write.run();
            return;
        }
        List<Condition> absent = List.of(new Condition.RevisionIs(key, 0));
        if (!Preconditions.of(exchange.request().getHeaders()).asConditions(key).equals(Optional.of(absent))) {
            throw QueryParameters.badRequest(
                    "query parameter 'wait' needs the header If-None-Match: * and no other condition: a PUT can"
                            + " wait only until its key is deleted");
        }
        kv.requireWritable(exchange.caller(), absent, List.of(put));
        lockWaitQueue.add(exchange, key, waitTimeout.get(), write);
    }

    /**
     * Rejects multipart and encoded bodies, whose encoding would be stored as the value. URL-encoded forms are
     * accepted, because {@code curl --data} declares that type.
     */
    private static void requirePlainBody(Exchange exchange) {
        String type = exchange.header(HttpHeader.CONTENT_TYPE);
        String encoding = exchange.header(HttpHeader.CONTENT_ENCODING);
        if (type != null && type.strip().toLowerCase(Locale.ROOT).startsWith("multipart/form-data")) {
            throw new ApiException(
                    ErrorCode.UNSUPPORTED_BODY,
                    "the body is a form, and the form encoding would be stored as the value: send the"
                            + " raw file, as curl -T FILE does");
        }
        if (encoding != null && !encoding.strip().equalsIgnoreCase("identity")) {
            throw new ApiException(
                    ErrorCode.UNSUPPORTED_BODY,
                    "the body has a Content-Encoding and would be stored without decoding: send it"
                            + " unencoded, or omit the header to store the encoded bytes");
        }
    }

    void delete(Exchange exchange) {
        Bytes key = key(exchange);
        write(exchange, key, new Mutation.Delete(key), written -> exchange.respond(204, null, Exchange.EMPTY));
    }

    private void write(Exchange exchange, Bytes key, Mutation mutation, Consumer<MutationResult> onWritten) {
        Preconditions preconditions = Preconditions.of(exchange.request().getHeaders());
        Optional<List<Condition>> conditions = preconditions.asConditions(key);
        List<Mutation> mutations = List.of(mutation);
        if (conditions.isPresent()) {
            if (!exchange.tryMarkSubmitted()) {
                return;
            }
            exchange.respondWhen(kv.write(exchange.caller(), conditions.get(), mutations, exchange.trace()), result -> {
                if (result instanceof CommandResult.ConditionFailed failed) {
                    conditionFailed(exchange, failed.actualRevision());
                } else {
                    onWritten.accept(written(result));
                }
            });
            return;
        }
        exchange.respondWhen(
                kv.get(exchange.caller(), key, ReadConsistency.LINEARIZABLE, exchange.trace()),
                stored -> writeAt(
                        new ConditionalWrite(exchange, key, mutations, preconditions, onWritten),
                        stored.map(StoredValue::revision).orElse(0L),
                        1));
    }

    /**
     * Checks the preconditions against the current revision, then writes on the condition that this revision is
     * unchanged.
     */
    private void writeAt(ConditionalWrite write, long revision, int attempt) {
        Exchange exchange = write.exchange();
        if (!write.preconditions().hold(revision)) {
            conditionFailed(exchange, revision);
            return;
        }
        if (attempt > ATTEMPTS_MAX) {
            exchange.error(
                    ErrorCode.OVERLOADED, "the key is changing too fast to check this condition; try again", null);
            return;
        }
        if (!exchange.tryMarkSubmitted()) {
            return;
        }
        exchange.respondWhen(
                kv.write(
                        exchange.caller(),
                        List.of(new Condition.RevisionIs(write.key(), revision)),
                        write.mutations(),
                        exchange.trace()),
                result -> {
                    if (result instanceof CommandResult.ConditionFailed failed) {
                        exchange.unmarkSubmitted();
                        writeAt(write, failed.actualRevision(), attempt + 1);
                    } else {
                        write.onWritten().accept(written(result));
                    }
                });
    }

    private record ConditionalWrite(
            Exchange exchange,
            Bytes key,
            List<Mutation> mutations,
            Preconditions preconditions,
            Consumer<MutationResult> onWritten) {}

    private static MutationResult written(CommandResult result) {
        return ((CommandResult.Written) result).mutations().get(0);
    }

    private static void conditionFailed(Exchange exchange, long revision) {
        if (exchange.continueWaiting()) {
            return;
        }
        exchange.error(
                ErrorCode.CONDITION_FAILED,
                revision == 0
                        ? "the condition is not met: the key does not exist"
                        : "the condition is not met: the key has revision " + revision,
                revision);
    }

    private Bytes key(Exchange exchange) {
        String path = exchange.target().path();
        Bytes key;
        try {
            key = PercentEncoding.decode(path, RouteTable.KEY_PREFIX.length(), path.length(), false);
        } catch (IllegalArgumentException e) {
            throw new ApiException(ErrorCode.BAD_REQUEST, "the key in the path is not valid: " + e.getMessage());
        }
        if (key.isEmpty()) {
            throw new ApiException(ErrorCode.BAD_REQUEST, "the key is empty: /keys/{key}");
        }
        KeySizeValidator.check(key, keySizeBytesMax);
        return key;
    }

    /** A request's conditions on its key's current revision. If both headers are present, both must hold. */
    record Preconditions(Optional<EntityTags> ifMatch, Optional<EntityTags> ifNoneMatch) {
        private static final Preconditions NONE = new Preconditions(Optional.empty(), Optional.empty());

        static Preconditions of(HttpFields headers) {
            Optional<EntityTags> ifMatch = tags(headers, HttpHeader.IF_MATCH);
            Optional<EntityTags> ifNoneMatch = tags(headers, HttpHeader.IF_NONE_MATCH);
            return ifMatch.isEmpty() && ifNoneMatch.isEmpty() ? NONE : new Preconditions(ifMatch, ifNoneMatch);
        }

        private static Optional<EntityTags> tags(HttpFields headers, HttpHeader expiryHeader) {
            if (!headers.contains(expiryHeader)) {
                return Optional.empty();
            }
            return Optional.of(
                    EntityTags.parse(expiryHeader.asString(), String.join(",", headers.getValuesList(expiryHeader))));
        }

        boolean isNone() {
            return ifMatch.isEmpty() && ifNoneMatch.isEmpty();
        }

        /** @param revision the key's revision, or 0 if the key is absent */
        boolean hold(long revision) {
            return ifMatchHolds(revision) && ifNoneMatchHolds(revision);
        }

        /** Returns whether a read would give the client nothing new: 304, or 404 if the client sent no revision. */
        boolean isUnchanged(long revision) {
            return ifMatchHolds(revision) && (revision == 0 ? ifNoneMatch.isEmpty() : !ifNoneMatchHolds(revision));
        }

        boolean ifMatchHolds(long revision) {
            return ifMatch.map(tags -> revision != 0 && (tags.any() || tags.matchStrongly(revision)))
                    .orElse(true);
        }

        boolean ifNoneMatchHolds(long revision) {
            return ifNoneMatch
                    .map(tags -> revision == 0 || !tags.any() && !tags.matchWeakly(revision))
                    .orElse(true);
        }

        /** Converts these preconditions to state machine conditions, or returns empty if there is no equivalent. */
        Optional<List<Condition>> asConditions(Bytes key) {
            if (isNone()) {
                return Optional.of(List.of());
            }
            if (ifNoneMatch.isEmpty()) {
                EntityTags tags = ifMatch.get();
                if (tags.any()) {
                    return Optional.of(List.of(new Condition.Exists(key)));
                }
                if (tags.tags().size() == 1
                        && !tags.tags().get(0).weak()
                        && tags.tags().get(0).revision() != 0) {
                    return Optional.of(List.of(
                            new Condition.RevisionIs(key, tags.tags().get(0).revision())));
                }
                return Optional.empty();
            }
            return ifMatch.isEmpty() && ifNoneMatch.get().any()
                    ? Optional.of(List.of(new Condition.RevisionIs(key, 0)))
                    : Optional.empty();
        }
    }

    /**
     * The value of {@code If-Match} or {@code If-None-Match} (RFC 9110, section 13.1): {@code *} or a list of entity
     * tags. Our tags are decimal revisions; others are valid and match nothing.
     */
    record EntityTags(boolean any, List<KeyEndpoints.EntityTags.Tag> tags) {
        private static final EntityTags ANY = new EntityTags(true, List.of());
        private static final int TAGS_MAX = 64;

        EntityTags {
            tags = List.copyOf(tags);
        }

        /**
         * An entity tag.
         *
         * @param revision 0 if the tag is not a revision
         */
        record Tag(boolean weak, long revision) {}

        /** Returns whether a strong tag equals {@code revision}. This server issues only strong tags. */
        boolean matchStrongly(long revision) {
            return tags.stream().anyMatch(tag -> !tag.weak() && tag.revision() == revision);
        }

        /** Returns whether any tag, weak or strong, equals {@code revision}. */
        boolean matchWeakly(long revision) {
            return tags.stream().anyMatch(tag -> tag.revision() == revision);
        }

        /** @throws ApiException BAD_REQUEST if the value is not a list of entity tags */
        static EntityTags parse(String expiryHeader, String value) {
            String text = value.trim();
            if (text.equals("*")) {
                return ANY;
            }
            List<Tag> tags = new ArrayList<>(1);
            int i = 0;
            while (i < text.length()) {
                char c = text.charAt(i);
                if (c == ',' || c == ' ' || c == '\t') {
                    i++;
                    continue;
                }
                boolean weak = text.startsWith("W/", i);
                int open = weak ? i + 2 : i;
                int close = open < text.length() && text.charAt(open) == '"' ? text.indexOf('"', open + 1) : -1;
                boolean quotedStar = close == open + 2 && text.charAt(open + 1) == '*';
                if (close < 0 || quotedStar || tags.size() == TAGS_MAX || !endsAt(text, close + 1)) {
                    throw malformed(expiryHeader);
                }
                tags.add(new Tag(weak, revision(text, open + 1, close)));
                i = close + 1;
            }
            if (tags.isEmpty()) {
                throw malformed(expiryHeader);
            }
            return new EntityTags(false, tags);
        }

        private static boolean endsAt(String text, int next) {
            int i = next;
            while (i < text.length() && (text.charAt(i) == ' ' || text.charAt(i) == '\t')) {
                i++;
            }
            return i == text.length() || text.charAt(i) == ',';
        }

        private static long revision(String text, int start, int expiry) {
            // No sign and no leading zero, so each revision has exactly one tag.
            if (expiry - start < 1 || expiry - start > 19 || text.charAt(start) == '0') {
                return 0;
            }
            for (int i = start; i < expiry; i++) {
                if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                    return 0;
                }
            }
            try {
                return Long.parseLong(text, start, expiry, 10);
            } catch (NumberFormatException e) {
                return 0;
            }
        }

        private static ApiException malformed(String expiryHeader) {
            return new ApiException(
                    ErrorCode.BAD_REQUEST,
                    "header " + expiryHeader + " must be * without quotes, or a list of quoted entity tags: "
                            + expiryHeader + ": \"12\"");
        }
    }
}
