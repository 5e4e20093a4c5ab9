package io.raftkv.ctl.base.client;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.kv.SessionApi;
import io.raftkv.api.kv.SessionResponse;
import io.raftkv.ctl.base.output.CtlException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A client for sessions and their keys on one agent. Each call sends one request without retries, and throws the same
 * exceptions as {@link AgentClient}.
 */
public final class LockClient {
    /** The longest wait of one request. Proxies commonly treat 30 or 60 seconds of silence as a failed node. */
    public static final Duration WAIT_MAX = Duration.ofSeconds(25);

    private final RequestSender requestSender;
    private final Duration timeout;

    /**
     * Creates a client.
     *
     * @param timeout the timeout for each call, in addition to any requested wait
     */
    public LockClient(AgentClient client, Endpoint endpoint, Duration timeout) {
        this.requestSender = client.requestsTo(endpoint);
        this.timeout = timeout;
    }

    /** Creates a session and returns its ID. */
    public String open(Duration ttl, String name) {
        return session("POST", "ttl=" + ttl.toMillis() + "ms&name=" + PercentEncoder.encodeQuery(name))
                .session();
    }

    public SessionResponse renew(String session) {
        return session("PUT", "session=" + session);
    }

    public SessionResponse describe(String session) {
        return session("GET", "session=" + session);
    }

    /**
     * Closes a session and deletes its keys.
     *
     * @return false if the session had already ended
     */
    public boolean close(String session) {
        return sendAllowing(ErrorCode.SESSION_LOST, sessionCall("DELETE", "session=" + session), timeout)
                .isPresent();
    }

    /**
     * Creates the key if it is absent.
     *
     * @return the key's revision, or empty if the key still exists after {@code wait}
     */
    public OptionalLong create(String key, String value, String session, Duration wait) {
        String query = "?session=" + session + (wait.toMillis() == 0 ? "" : "&wait=" + wait.toMillis() + "ms");
        return put(path(key) + query, value, WriteCondition.IF_ABSENT, timeout.plus(wait));
    }

    /**
     * Replaces the key if it has the given revision.
     *
     * @return the new revision, or empty if the revision did not match
     */
    public OptionalLong replace(String key, String value, String session, long revision) {
        return put(path(key) + "?session=" + session, value, WriteCondition.ifRevision(revision), timeout);
    }

    public Optional<LockEntry> read(String key) {
        return sendAllowing(ErrorCode.KEY_NOT_FOUND, HttpCall.get(path(key)), timeout)
                .map(reply -> new LockEntry(
                        new String(reply.body(), StandardCharsets.UTF_8),
                        revision(reply),
                        reply.header(SessionApi.SESSION.toLowerCase(Locale.ROOT))
                                .or(() -> reply.header(SessionApi.HOLDER.toLowerCase(Locale.ROOT)))));
    }

    private OptionalLong put(String target, String value, WriteCondition condition, Duration limit) {
        HttpCall call = new HttpCall("PUT", target, condition.headers(), value.getBytes(StandardCharsets.UTF_8));
        return sendAllowing(ErrorCode.CONDITION_FAILED, call, limit).stream()
                .mapToLong(LockClient::revision)
                .findFirst();
    }

    private SessionResponse session(String method, String query) {
        return requestSender.json(requestSender.sendOnce(sessionCall(method, query), timeout), SessionResponse.class);
    }

    private static HttpCall sessionCall(String method, String query) {
        return new HttpCall(method, "/sessions?" + query, Map.of(), new byte[0]);
    }

    private Optional<HttpReply> sendAllowing(ErrorCode allowedError, HttpCall call, Duration limit) {
        try {
            return Optional.of(requestSender.sendOnce(call, limit));
        } catch (AgentException e) {
            if (e.errorCode() == allowedError) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static String path(String key) {
        return PercentEncoder.encodePath(key.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Parses the revision from the ETag, which a compressing proxy may prefix with {@code W/}. There is no default,
     * because the revision becomes a fencing token.
     */
    private static long revision(HttpReply reply) {
        String tag = reply.header("etag").orElse("").replaceFirst("^(?:W/)?\"(.*)\"$", "$1");
        if (!tag.matches("[0-9]{1,18}")) {
            throw CtlException.failure("the response has no revision", "check whether a proxy removes the ETag header");
        }
        return Long.parseLong(tag);
    }
}
