package io.raftkv.ctl.service.audit;

import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.service.audit.CommandAuditEntry.Phase;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/** Records one command: when it starts, and when it is over. If the trail cannot be written, it warns once. */
public final class CommandAudit {
    private final UserAuditLog trail;
    private final OperatorIdentity operator;
    private final String program;
    private final List<String> argv;
    private final Consumer<String> warn;
    private final String id = UUID.randomUUID().toString();
    private final long begunNanos = System.nanoTime();
    private boolean warned;

    public CommandAudit(
            UserAuditLog trail, OperatorIdentity operator, String program, List<String> argv, Consumer<String> warn) {
        this.trail = trail;
        this.operator = operator;
        this.program = program;
        this.argv = List.copyOf(argv);
        this.warn = warn;
    }

    public void begun(CommandAuditScope known) {
        write(Phase.BEGUN, known, null, null);
    }

    public void ended(CommandAuditScope known, int exitCode) {
        write(Phase.ENDED, known, exitCode, (System.nanoTime() - begunNanos) / 1_000_000);
    }

    private void write(Phase phase, CommandAuditScope known, Integer exitCode, Long durationMillis) {
        CommandAuditEntry entry = new CommandAuditEntry(
                CommandAuditEntry.VERSION,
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
                warn.accept("this command could not be recorded in the audit log: " + ErrorMessages.of(e));
                warned = true;
            }
        }
    }
}
