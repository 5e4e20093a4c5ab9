package io.raftkv.ctl.feature.support;

import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.journal.JournalRecord.Begun;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationState;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.base.journal.StepPhase;
import io.raftkv.ctl.base.journal.StepState;
import io.raftkv.ctl.base.journal.StoredOperation;
import io.raftkv.ctl.base.output.Console;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.OutputFormat;
import io.raftkv.ctl.base.output.Verbosity;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.LeafCommand;
import io.raftkv.ctl.cli.OperationRunner;
import io.raftkv.ctl.service.audit.CommandAuditEntry;
import io.raftkv.ctl.service.audit.UserAuditLog;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Defines the bundle parts that are collected on the local machine: its view of the cluster, and this user's commands
 * and operations.
 */
final class LocalBundleParts {
    /**
     * Divides the deadline into request timeouts. The doctor command waits for an unresponsive node several times in a
     * row and also has other work.
     */
    private static final int WAITS_MAX = 9;

    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(1);

    private final Invocation invocation;
    private final Set<String> nodes;
    private final Instant since;

    /**
     * An operation's summary, without the free-text title, parameters and errors. If the journal is damaged, only the
     * ID and state are known.
     */
    private record OperationOutline(
            String id,
            OperationState state,
            String kind,
            OperatorIdentity operator,
            String program,
            String begun,
            List<StepOutline> steps) {}

    private record StepOutline(int step, String name, StepPhase state, String begun, String ended) {}

    LocalBundleParts(Invocation invocation, ClusterStatus status, Instant since) {
        this.invocation = invocation;
        this.nodes = status.nodes().stream().map(NodeStatus::id).collect(Collectors.toSet());
        this.since = since;
    }

    List<BundlePart> all(Duration deadline) {
        Duration timeout = Collections.max(List.of(MIN_TIMEOUT, deadline.dividedBy(WAITS_MAX)));
        List<BundlePart> parts = new ArrayList<>();
        parts.add(commandOutput("status.txt", timeout, invocation.commands().status()));
        parts.add(commandOutput("doctor.txt", timeout, invocation.commands().doctor(true)));
        if (invocation.context().nodes().stream().anyMatch(node -> node.ssh().isPresent())) {
            // A single hung host would keep the full doctor run from finishing.
            parts.add(commandOutput(
                    "doctor-no-hosts.txt", timeout, invocation.commands().doctor(false)));
        }
        parts.add(BundlePart.local("commands.jsonl", this::commands));
        parts.add(BundlePart.local("operations.jsonl", this::operations));
        return parts;
    }

    private BundlePart commandOutput(String name, Duration timeout, LeafCommand command) {
        return BundlePart.local(name, partBuffer -> {
            ByteArrayOutputStream text = new ByteArrayOutputStream();
            PrintStream stream = new PrintStream(text, true, StandardCharsets.UTF_8);
            Console console = new Console(InputStream.nullInputStream(), stream, stream, false, false, false);
            invocation.runReadOnly(command, new Output(console, OutputFormat.WIDE, Verbosity.QUIET, false), timeout);
            partBuffer.appendText(text.toString(StandardCharsets.UTF_8));
        });
    }

    /**
     * Writes this context's audit entries. A command's first entry is written before its context is known, so commands
     * are filtered by their second entry.
     */
    private void commands(PartBuffer partBuffer) throws IOException {
        List<CommandAuditEntry> entries =
                new ArrayList<>(UserAuditLog.of(invocation.environment()).since(since));
        Set<String> otherContextIds = entries.stream()
                .filter(entry -> entry.context() != null && !isCurrentContext(entry.context()))
                .map(CommandAuditEntry::id)
                .collect(Collectors.toSet());
        Collections.reverse(entries);
        entries.stream()
                .filter(entry -> !otherContextIds.contains(entry.id()))
                .forEach(entry -> partBuffer.appendJsonLine(Redactor.redactCommand(entry, nodes)));
    }

    private void operations(PartBuffer partBuffer) throws IOException {
        List<StoredOperation> all =
                new ArrayList<>(OperationRunner.store(invocation.environment()).list());
        Collections.reverse(all);
        all.stream().filter(this::isRelevant).forEach(stored -> partBuffer.appendJsonLine(outline(stored)));
    }

    private boolean isRelevant(StoredOperation stored) {
        return stored.operation()
                .map(operation -> isCurrentContext(operation.begun().context())
                        && (stored.isUnfinished() || operation.lastMillis() >= since.toEpochMilli()))
                .orElse(true);
    }

    private boolean isCurrentContext(String context) {
        return invocation.context().name().equals(context);
    }

    private OperationOutline outline(StoredOperation stored) {
        if (stored.operation().isEmpty()) {
            return new OperationOutline(stored.id(), stored.state(), null, null, null, null, null);
        }
        Operation operation = stored.operation().get();
        Begun begun = operation.begun();
        return new OperationOutline(
                stored.id(),
                stored.state(),
                begun.kind(),
                begun.operator(),
                begun.program(),
                time(begun.atMillis()),
                operation.steps().stream().map(this::outline).toList());
    }

    private StepOutline outline(StepState step) {
        return new StepOutline(
                step.number(),
                Redactor.redactStepName(step.name(), nodes),
                step.progress(),
                step.beganMillis().map(LocalBundleParts::time).orElse(null),
                step.endedMillis().map(LocalBundleParts::time).orElse(null));
    }

    private static String time(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }
}
