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

/** Records the start and end of a command in the user's audit log. Warns once if the log cannot be written. */
public final class CommandAuditRecorder {
    private final UserAuditLog auditLog;
    private final OperatorIdentity operator;
    private final String program;
    private final List<String> argv;
    private final Consumer<String> warn;
    private final String id = UUID.randomUUID().toString();
    private final long startNanos = System.nanoTime();
    private boolean warned;

    public CommandAuditRecorder(
            UserAuditLog auditLog,
            OperatorIdentity operator,
            String program,
            List<String> argv,
            Consumer<String> warn) {
        this.auditLog = auditLog;
        this.operator = operator;
        this.program = program;
        this.argv = List.copyOf(argv);
        this.warn = warn;
    }

    public void recordStart(CommandAuditScope scope) {
        write(Phase.BEGUN, scope, null, null, null);
    }

    public void recordEnd(CommandAuditScope scope, int exitCode, boolean changedNothing) {
        Boolean changed = exitCode == 0 && changedNothing ? Boolean.FALSE : null;
        write(Phase.ENDED, scope, exitCode, (System.nanoTime() - startNanos) / 1_000_000, changed);
    }

    private void write(Phase phase, CommandAuditScope scope, Integer exitCode, Long durationMillis, Boolean changed) {
        CommandAuditEntry entry = new CommandAuditEntry(
                CommandAuditEntry.VERSION,
                Instant.now().truncatedTo(ChronoUnit.MILLIS).toString(),
                phase,
                id,
                operator,
                ProcessHandle.current().pid(),
                program,
                scope.context(),
                scope.cluster(),
                argv,
                scope.operation(),
                exitCode,
                durationMillis,
                changed);
        try {
            auditLog.append(entry);
        } catch (IOException | RuntimeException e) {
            if (!warned) {
                warn.accept("this command could not be recorded in the audit log: " + ErrorMessages.of(e));
                warned = true;
            }
        }
    }
}
