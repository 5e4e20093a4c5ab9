package io.raftkv.ctl.base.cluster;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.host.CommandOutcome;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.HostCommand;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.HostProblem;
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

    /** The directory must belong to the user who runs the steps, because its parent may be writable by the agent. */
    private static final String PREAMBLE = """
            set -eu
            directory=$1 ttl=$2 holder=$3; shift 3
            enter() { [ ! -L "$directory" ] && cd -- "$directory" && [ -O . ]; }
            lease() { if [ -s lease ] && [ $(($(date +%s) - $(stat -c %Y lease))) -le "$ttl" ]; then cat lease; else echo; fi; }
            lock() {
                (umask 022; mkdir -p -m 700 -- "$directory")
                enter || { echo "$directory belongs to another user" >&2; exit 1; }
                exec 9>>lock
                flock 9
                held=$(lease)
                [ -z "$held" ] || [ "${held#* }" = "$holder" ] || { printf %s "$held"; exit 9; }
            }
            records() { for file; do [ ! -f "$file" ] || cat -- "$file"; done; }
            """;

    private static final String READ = """
            enter 2>/dev/null || exit 0
            lease
            records ./*.json
            """;

    private static final String CLAIM = """
            lock
            printf '%s %s\\n' "$1" "$holder" >lease
            records "$1.json"
            """;

    /** The size check detects a connection that was lost during the upload. */
    private static final String WRITE = """
            lock
            cat >next
            [ "$(stat -c %s next)" = "$2" ]
            sync next
            mv -fT next "$1"
            ls -t | grep '^[0-9a-f]*[.]json$' | tail -n "+$(($3 + 1))" | xargs rm -f
            sync . ..
            """;

    private static final String PRESERVED_FILE = "preserved";

    public SharedOperations read() {
        List<String> lines = run(command(READ));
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
        return parse(run(command(CLAIM, operation.id()))).stream()
                .filter(operation::isSameAs)
                .findFirst();
    }

    public void release() {
        run(command("lock; rm -f lease"));
    }

    public void put(Operation operation) {
        write(operation.id() + ".json", List.of(operation));
    }

    /** Saves the cluster's records, which a restore is about to rewind. */
    public void preserve(List<Operation> operations) {
        write(PRESERVED_FILE, operations);
    }

    public List<Operation> preserved() {
        return parse(run(command("enter; records \"$1\"", PRESERVED_FILE)));
    }

    private void write(String file, List<Operation> operations) {
        byte[] lines = operations.stream()
                .map(operation -> Json.text(OperationRecord.forHost(operation)) + "\n")
                .collect(Collectors.joining())
                .getBytes(StandardCharsets.UTF_8);
        run(command(WRITE, file, Integer.toString(lines.length), Integer.toString(RECORDS_MAX))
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
                PREAMBLE + script,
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
