package io.raftkv.ctl.feature.doctor;

import static io.raftkv.ctl.base.remedy.ActionKind.COMMAND;
import static io.raftkv.ctl.base.remedy.ActionKind.INSPECT;
import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.kv.SessionResponse;
import io.raftkv.command.FormatVersions;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.SessionAdminClient;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.remedy.Remedy;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds sessions without a TTL that hold keys. Consul ends such a session when its client's local agent fails, but RaftKV
 * has no such agent. Findings omit keys and session names, because support bundles include the findings.
 */
final class SessionCheck {
    private static final int FINDINGS_MAX = 10;

    private SessionCheck() {}

    /** @param skipped receives the reason if the Consul API is enabled but the sessions cannot be read */
    static List<DoctorFinding> of(AgentClient client, Consumer<String> skipped) {
        if (!isConsulEnabled(client)) {
            return List.of();
        }
        SessionAdminClient sessions = new SessionAdminClient(client);
        try {
            List<String> withoutTtl = sessions.list().stream()
                    .filter(session -> session.ttlMs() == 0)
                    .map(SessionResponse::session)
                    .toList();
            List<SessionResponse> holders = Parallel.map(withoutTtl, sessions::describe).stream()
                    .flatMap(Optional::stream)
                    .filter(session -> !session.keys().isEmpty())
                    .toList();
            if (holders.size() > FINDINGS_MAX) {
                return List.of(finding(
                        holders.size() + " sessions have no TTL and hold keys",
                        INSPECT.run("raftkvctl consul sessions")));
            }
            return holders.stream()
                    .map(session -> holderFinding(sessions.uuid(session), session))
                    .toList();
        } catch (CtlException e) {
            skipped.accept("sessions were not checked: " + e.getMessage());
            return List.of();
        }
    }

    private static boolean isConsulEnabled(AgentClient client) {
        try {
            return client.version().formats().getOrDefault("command", 0) >= FormatVersions.CONSUL
                    && client.consulSettings().enabled();
        } catch (CtlException unavailable) {
            return false; // other checks report unreachable nodes
        }
    }

    private static DoctorFinding holderFinding(String uuid, SessionResponse session) {
        int keys = session.keys().size();
        return finding(
                "session " + uuid + " has no TTL and holds " + (session.hasMore() ? "over " : "") + keys
                        + (keys == 1 ? " key" : " keys"),
                COMMAND.run(command("raftkvctl consul sessions --end %s", uuid))
                        .labeled("only if its client has stopped"));
    }

    private static DoctorFinding finding(String evidence, Remedy remedy) {
        return DoctorFinding.warning(
                FindingCode.SESSION_WITHOUT_TTL,
                null,
                evidence,
                "the keys stay locked indefinitely if the client crashes; configure a session TTL in the client",
                remedy);
    }
}
