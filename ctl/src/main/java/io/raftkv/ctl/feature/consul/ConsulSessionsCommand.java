package io.raftkv.ctl.feature.consul;

import io.raftkv.api.kv.SessionResponse;
import io.raftkv.ctl.base.client.SessionAdminClient;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.Column;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl consul sessions}. */
@Command(
        name = "sessions",
        description = {
            "List sessions with the keys that they hold, or end a session to free a stuck lock.",
            "The list includes sessions of the native API. A token for a key prefix sees only its own sessions."
                    + " '-o wide' adds the native ID, behavior and lock delay.",
            "After a session ends, Consul clients cannot lock its keys until its lock delay has passed (15 seconds"
                    + " by default). Exits with code 4 if the session to end does not exist."
        },
        footer = {"raftkvctl consul sessions", "raftkvctl consul sessions --end 6f1c2a9e-53b0-4d7e-0000-00000000003a"})
final class ConsulSessionsCommand extends ChangeCommand {
    private static final String NATIVE_ID = "[1-9][0-9]{0,17}";
    private static final String CONSUL_ID = "\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}";

    @Option(
            names = "--end",
            paramLabel = "ID",
            description = "End the session with this UUID or native ID. Stop its client first.")
    private String end;

    private record SessionList(List<SessionSummary> sessions) {}

    @Override
    protected boolean isMutating() {
        return end != null && super.isMutating();
    }

    @Override
    protected Change prepare(Invocation invocation) {
        SessionAdminClient sessions = new SessionAdminClient(invocation.client());
        if (end == null) {
            return Change.readOnly(invocation, list(sessions));
        }
        SessionSummary session =
                nativeId(sessions).flatMap(id -> describe(sessions, id)).orElseThrow(this::notFound);
        return Change.of(invocation, plan(invocation, session), Consent.ALWAYS, () -> {
            if (!sessions.end(session.details().session())) {
                throw notFound();
            }
            CommandReport report = CommandReport.of("SessionEnded", session)
                    .line("session ", session.id(), " was ended")
                    .name(session.id());
            lockDelayNote(session).ifPresent(report::line);
            return report;
        });
    }

    private static Optional<SessionSummary> describe(SessionAdminClient sessions, String nativeId) {
        return sessions.describe(nativeId).map(session -> new SessionSummary(sessions.uuid(session), session));
    }

    private static CommandReport list(SessionAdminClient sessions) {
        List<SessionSummary> found =
                Parallel.map(sessions.list(), session -> describe(sessions, session.session())).stream()
                        .flatMap(Optional::stream)
                        .toList();
        Table table = Table.of(
                Column.left("ID"),
                Column.left("NATIVE-ID").wide(),
                Column.left("OWNER"),
                Column.left("EXPIRES"),
                Column.left("BEHAVIOR").wide(),
                Column.left("LOCK-DELAY").wide(),
                Column.left("KEYS"),
                Column.left("NAME"));
        for (SessionSummary session : found) {
            table.row(
                    session.id(),
                    session.details().session(),
                    session.details().by(),
                    session.expiresIn().orElse("never"),
                    session.behavior(),
                    session.lockDelay().orElse(null),
                    session.keyPreview().orElse(null),
                    session.details().name());
        }
        return CommandReport.of("SessionList", new SessionList(found))
                .table(table, "no sessions")
                .names(found.stream().map(SessionSummary::id).toList());
    }

    private Optional<String> nativeId(SessionAdminClient sessions) {
        if (end.matches(NATIVE_ID)) {
            return Optional.of(end);
        }
        if (end.matches(CONSUL_ID)) {
            return sessions.nativeId(end);
        }
        throw CtlException.usage(
                "--end requires a session's UUID or native ID, not '" + end + "'", "raftkvctl consul sessions");
    }

    private CtlException notFound() {
        return CtlException.notFound(
                "session " + end + " has already ended, or belongs to another token or cluster",
                "raftkvctl consul sessions");
    }

    private static Plan plan(Invocation invocation, SessionSummary session) {
        String name = session.details().name();
        List<String> steps = new ArrayList<>(List.of("end the session" + (name.isEmpty() ? "" : " '" + name + "'")));
        session.keyPreview().ifPresent(keys -> steps.add(session.behavior() + " its keys: " + keys));
        List<String> consequences = new ArrayList<>();
        consequences.add(
                "if its client is still running, another client can acquire the lock before the first notices");
        if (session.behavior().equals(SessionResponse.RELEASE)) {
            consequences.add("released keys keep their values, but keys attached through the native API are deleted");
        }
        lockDelayNote(session).ifPresent(consequences::add);
        session.expiresIn()
                .ifPresent(time -> consequences.add(
                        "if you do nothing, the session expires in " + time + " unless it is renewed"));
        return new Plan(
                "End session " + session.id() + " in " + invocation.context().name(), steps, consequences);
    }

    private static Optional<String> lockDelayNote(SessionSummary session) {
        return session.keyPreview()
                .flatMap(keys -> session.lockDelay())
                .map(delay -> "Consul clients can lock its keys again after the lock delay of " + delay);
    }
}
