package io.raftkv.ctl.feature.restore.epoch;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.kv.SessionResponse;
import io.raftkv.api.kv.SessionsResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.StoredEntry;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The locks and other session keys that a restore or recovery has reinstated. A client that released such a lock after
 * the backup unknowingly holds it again, for as long as it renews its session.
 *
 * @param incomplete the reason why the list may be incomplete
 */
public record RestoredLocks(List<RestoredLock> locks, Optional<String> incomplete) {
    public static final RestoredLocks NONE = new RestoredLocks(List.of(), Optional.empty());

    private static final int LISTED_MAX = 100;
    /** A new epoch raises the revision counter by at least this much, which separates restored keys from new ones. */
    private static final long EPOCH_REVISION_GAP = 1L << 32;

    /** Reports errors in the result, because the restore itself has already succeeded. */
    public static RestoredLocks find(Supplier<AgentClient> cluster) {
        List<RestoredLock> locks = new ArrayList<>();
        try {
            AgentClient client = cluster.get();
            // A copy of the client has not seen the previous epoch, so it accepts responses from the new one.
            boolean complete = collect(client.withTimeout(client.timeout()), locks);
            return new RestoredLocks(locks, complete ? Optional.empty() : Optional.of("too many to list"));
        } catch (CtlException e) {
            return hasCode(e, ErrorCode.NOT_SUPPORTED) ? NONE : new RestoredLocks(locks, Optional.of(e.getMessage()));
        }
    }

    private static boolean collect(AgentClient client, List<RestoredLock> locks) {
        SessionsResponse page = client.sessions(LISTED_MAX);
        long lastRestored = client.hash().revision() - EPOCH_REVISION_GAP;
        for (SessionResponse session : page.sessions()) {
            if (Long.parseLong(session.session()) > lastRestored) {
                return true;
            }
            for (String key :
                    unlessGone(() -> client.session(session.session()).keys()).orElse(List.of())) {
                if (locks.size() == LISTED_MAX) {
                    return false;
                }
                unlessGone(() -> client.read(key.getBytes(StandardCharsets.UTF_8), false))
                        .map(StoredEntry::revision)
                        .filter(revision -> revision <= lastRestored)
                        .ifPresent(revision ->
                                locks.add(new RestoredLock(key, revision, session.session(), session.name())));
            }
        }
        return !page.hasMore();
    }

    private static <T> Optional<T> unlessGone(Supplier<T> request) {
        try {
            return Optional.ofNullable(request.get());
        } catch (CtlException e) {
            if (hasCode(e, ErrorCode.SESSION_LOST) || hasCode(e, ErrorCode.KEY_NOT_FOUND)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static boolean hasCode(CtlException problem, ErrorCode code) {
        return problem instanceof AgentException response && response.errorCode() == code;
    }

    public void addTo(CommandReport report) {
        for (RestoredLock lock : locks) {
            String holder = ("session " + lock.session() + " " + lock.sessionName()).strip();
            report.line("  restored lock  ", lock.key(), "  revision ", lock.revision(), "  ", holder);
        }
        if (!locks.isEmpty()) {
            report.line(
                            "  A restored lock is held while its session is renewed, even if its client has released it since.")
                    .line("  To free such a lock: raftkvctl kv delete KEY --if-revision REVISION")
                    .line("  To free a lock of the Consul API and keep its key: raftkvctl consul sessions --end ID");
        }
        incomplete.ifPresent(reason -> report.line(
                "  Not all sessions were checked for restored locks (", reason, "); GET /sessions lists them."));
    }
}
