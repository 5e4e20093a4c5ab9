package io.raftkv.ctl.base.cluster;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.host.CommandOutcome;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.HostCommand;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.HostProblem;
import io.raftkv.ctl.base.host.ShellScript;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationRecord;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps {@link OperationRecord}s next to a node's data directory, for operations during which the cluster is down. The
 * directory also has a lease, which replaces the operation lease meanwhile and expires by the host's clock.
 *
 * @param holder identifies this user's journals on this machine
 */
public record HostOperationRecords(Host host, Path dataDirectory, String holder) {
    private static final int RECORDS_MAX = 10;
    private static final int LOCKED_STATUS = 9;
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private static final String PRESERVED_FILE = "preserved";

    public SharedOperations read() {
        List<String> lines = run(command(ShellScript.load("operation-records-read.sh")));
        List<OperationClaim> claims = lines.stream()
                .limit(1)
                .map(line -> line.split(" ", 2))
                .filter(fields -> fields.length == 2)
                .map(fields -> new OperationClaim(fields[0], fields[1].equals(holder)))
                .toList();
        return new SharedOperations(parse(lines.stream().skip(1).toList()), claims);
    }

    /**
     * Acquires or renews the lease.
     *
     * @return the host's copy of the operation
     * @throws CtlException with exit code 9 if another machine holds the lease
     */
    public Optional<Operation> claim(Operation operation) {
        return parse(run(command(ShellScript.load("operation-records-claim.sh"), operation.id()))).stream()
                .filter(operation::isSameAs)
                .findFirst();
    }

    public void release() {
        run(command(ShellScript.load("operation-records.sh") + "lock; rm -f lease"));
    }

    public void put(Operation operation) {
        write(operation.id() + ".json", List.of(operation));
    }

    /** Saves the cluster's records, which a restore is about to rewind. */
    public void preserve(List<Operation> operations) {
        write(PRESERVED_FILE, operations);
    }

    public List<Operation> preserved() {
        return parse(run(command(ShellScript.load("operation-records.sh") + "enter; records \"$1\"", PRESERVED_FILE)));
    }

    private void write(String file, List<Operation> operations) {
        byte[] lines = operations.stream()
                .map(operation -> Json.text(OperationRecord.forHost(operation)) + "\n")
                .collect(Collectors.joining())
                .getBytes(StandardCharsets.UTF_8);
        String script = ShellScript.load("operation-records-write.sh");
        run(command(script, file, Integer.toString(lines.length), Integer.toString(RECORDS_MAX))
                .withInput(out -> out.write(lines)));
    }

    private static List<Operation> parse(List<String> lines) {
        return lines.stream().flatMap(line -> parse(line).stream()).toList();
    }

    private static Optional<Operation> parse(String line) {
        try {
            return Optional.ofNullable(Json.mapper().readValue(line, OperationRecord.class))
                    .flatMap(OperationRecord::toOperation);
        } catch (IOException malformed) {
            return Optional.empty();
        }
    }

    private HostCommand command(String script, String... arguments) {
        Stream<String> common = Stream.of(
                "sh",
                "-c",
                script,
                "operation records",
                dataDirectory + ".operations",
                Long.toString(HeldLease.TTL.toSeconds()),
                holder);
        return host.privileged(Stream.concat(common, Stream.of(arguments)).toArray(String[]::new))
                .withTimeout(TIMEOUT);
    }

    private List<String> run(HostCommand command) {
        CommandOutcome outcome = host.run(command);
        if (outcome.exitStatus() == LOCKED_STATUS) {
            throw new CtlException(
                    ExitCode.LOCKED,
                    host.node() + " is locked by operation " + outcome.text().replaceFirst(" ", " of "),
                    "raftkvctl op list");
        }
        if (!outcome.isSuccess()) {
            throw new HostException(
                    HostProblem.HOST_COMMAND_FAILED,
                    host.node() + ": " + outcome.errors().strip(),
                    null);
        }
        return outcome.lines();
    }
}
