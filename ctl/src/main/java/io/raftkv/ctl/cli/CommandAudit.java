package io.raftkv.ctl.cli;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonProcessingException;
import io.raftkv.api.Json;
import io.raftkv.audit.AuditFiles;
import io.raftkv.audit.AuditReader;
import io.raftkv.check.ProblemWords;
import io.raftkv.ctl.cli.CommandAudit.CommandEntry.Phase;
import io.raftkv.ctl.context.ContextStore.StateDirectory;
import io.raftkv.ctl.journal.Operator;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;

/** Records one command: when it starts, and when it is over. If the trail cannot be written, it warns once. */
public final class CommandAudit {
    private final UserTrail trail;
    private final Operator operator;
    private final String program;
    private final List<String> argv;
    private final Consumer<String> warn;
    private final String id = UUID.randomUUID().toString();
    private final long begunNanos = System.nanoTime();
    private boolean warned;

    /** What is known of a command by the time of a line; each may be {@code null}. */
    public record Known(String context, String cluster, String operation) {}

    public CommandAudit(UserTrail trail, Operator operator, String program, List<String> argv, Consumer<String> warn) {
        this.trail = trail;
        this.operator = operator;
        this.program = program;
        this.argv = List.copyOf(argv);
        this.warn = warn;
    }

    public void begun(Known known) {
        write(Phase.BEGUN, known, null, null);
    }

    public void ended(Known known, int exitCode) {
        write(Phase.ENDED, known, exitCode, (System.nanoTime() - begunNanos) / 1_000_000);
    }

    private void write(Phase phase, Known known, Integer exitCode, Long durationMillis) {
        CommandEntry entry = new CommandEntry(
                CommandEntry.VERSION,
                Instant.now().truncatedTo(ChronoUnit.MILLIS).toString(),
                phase,
                id,
                operator,
                ProcessHandle.current().pid(),
                program,
                known.context(),
                known.cluster(),
                argv,
                known.operation(),
                exitCode,
                durationMillis);
        try {
            trail.append(entry);
        } catch (IOException | RuntimeException e) {
            if (!warned) {
                warn.accept("this command could not be recorded in the audit log: " + ProblemWords.of(e));
                warned = true;
            }
        }
    }

    /**
     * One line of a user's trail. A command has two: one before it changes anything, and one when it is over; a command
     * that was killed has the first alone.
     *
     * @param v version of the format
     * @param time of this line, ISO 8601 in UTC
     * @param id the same in both lines of a command, and in no others
     * @param pid of the process
     * @param program version of raftkvctl
     * @param context name of the cluster's context, absent while it is not known
     * @param cluster id and epoch of the cluster that answered
     * @param argv the command as it was given, without secrets and values
     * @param operation id of the journalled operation that it began, resumed or aborted
     * @param exitCode of the command that is over
     * @param durationMillis likewise
     */
    public record CommandEntry(
            int v,
            String time,
            Phase phase,
            String id,
            Operator operator,
            long pid,
            String program,
            String context,
            String cluster,
            List<String> argv,
            String operation,
            Integer exitCode,
            @JsonProperty("duration_ms") Long durationMillis) {
        public static final int VERSION = 1;

        public CommandEntry {
            argv = List.copyOf(argv);
        }

        /** Which of the two lines. */
        public enum Phase {
            BEGUN,
            ENDED;

            @JsonValue
            @Override
            public String toString() {
                return name().toLowerCase(Locale.ROOT);
            }
        }
    }

    /** The trail of one user on this machine: {@code $XDG_STATE_HOME/raftkvctl/audit/}. */
    public static final class UserTrail {
        private static final long SIZE_BYTES_MAX = 1 << 20;
        private static final int FILES_MAX = 20;

        private final AuditFiles files;

        private UserTrail(AuditFiles files) {
            this.files = files;
        }

        public static UserTrail of(Map<String, String> environment) {
            return new UserTrail(
                    new AuditFiles(StateDirectory.of(environment).resolve("audit"), SIZE_BYTES_MAX, FILES_MAX));
        }

        void append(CommandEntry entry) throws IOException {
            files.append(Json.text(entry));
        }

        /** Entries from {@code since} on, the newest first; lines that cannot be read are passed over. */
        public List<CommandEntry> since(Instant since) throws IOException {
            List<CommandEntry> entries = new ArrayList<>();
            AuditReader.newestFirst(files, line -> {
                try {
                    CommandEntry entry = Json.mapper().readValue(line, CommandEntry.class);
                    if (!Instant.parse(entry.time()).isBefore(since)) {
                        entries.add(entry);
                    }
                } catch (JsonProcessingException | DateTimeException | NullPointerException torn) {
                    return true;
                }
                return true;
            });
            return entries;
        }
    }
}
