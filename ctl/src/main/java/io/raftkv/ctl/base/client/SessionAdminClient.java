package io.raftkv.ctl.base.client;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.kv.SessionResponse;
import io.raftkv.api.kv.SessionUuid;
import io.raftkv.api.kv.SessionsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Inspects and ends other clients' sessions. Unlike {@link LockClient}, it fails over between the endpoints. Calls throw
 * the same exceptions as {@link AgentClient}.
 */
public record SessionAdminClient(AgentClient client) {
    private static final int PAGE_SIZE = 1000;

    /** Returns all sessions that the caller may see, oldest first and without their keys. */
    public List<SessionResponse> list() {
        SessionsResponse page = client.sessions(PAGE_SIZE);
        List<SessionResponse> sessions = new ArrayList<>(page.sessions());
        while (page.hasMore()) {
            String last = sessions.get(sessions.size() - 1).session();
            page = client.get("/sessions?limit=" + PAGE_SIZE + "&after=" + last, SessionsResponse.class);
            sessions.addAll(page.sessions());
        }
        return sessions;
    }

    /** Returns a session with its keys, or empty if the session has ended or the caller may not see it. */
    public Optional<SessionResponse> describe(String id) {
        return unlessLost(() -> client.session(id));
    }

    /** @return false if the session has already ended or the caller may not end it */
    public boolean end(String id) {
        return unlessLost(() -> client.change("DELETE", "/sessions?session=" + id, new byte[0]))
                .isPresent();
    }

    /** Returns the ID under which Consul clients know the session. */
    public String uuid(SessionResponse session) {
        return SessionUuid.format(clusterId(), Long.parseLong(session.session()));
    }

    /** Returns the native ID for a UUID, or empty if the UUID belongs to another cluster. */
    public Optional<String> nativeId(String uuid) {
        return SessionUuid.parse(clusterId(), uuid).stream()
                .mapToObj(Long::toString)
                .findFirst();
    }

    private String clusterId() {
        return client.cluster()
                .map(ClusterTag::clusterId)
                .orElseGet(() -> client.version().clusterId());
    }

    private static <T> Optional<T> unlessLost(Supplier<T> request) {
        try {
            return Optional.of(request.get());
        } catch (AgentException e) {
            if (e.errorCode() != ErrorCode.SESSION_LOST) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
