package io.raftkv.ctl.feature.lock;

import io.raftkv.api.ExitCode;
import io.raftkv.api.kv.SessionApi;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.cli.ExternalCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.LeafCommand;
import io.raftkv.ctl.cli.OptionValueParser;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code raftkvctl lock}, which runs a command while holding a distributed lock. */
@Command(
        name = "lock",
        description = {
            "Run a command while holding a distributed lock.",
            "Waits indefinitely for the lock unless you specify --wait or --no-wait. The lock is renewed"
                    + " automatically while COMMAND runs, and released when COMMAND ends.",
            "Normally exits with COMMAND's exit code. Exits with code 9 if the lock is lost. With --wait or"
                    + " --no-wait, code 9 can also mean that another client holds the lock.",
            "If the lock cannot be renewed, or if 'raftkvctl lock' itself is killed, COMMAND and its child processes"
                    + " are stopped before the lock expires.",
            "COMMAND can read from a terminal on stdin but cannot open /dev/tty, so 'sudo' and 'ssh' cannot prompt"
                    + " for a password."
        },
        footer = {
            "raftkvctl lock migrate --wait 10m -- ./migrate-database.sh",
            "# Skip the job if another host is already running it",
            "raftkvctl lock nightly --no-wait --conflict-exit-code 0 -- ./nightly-job.sh"
        })
public final class LockCommand extends LeafCommand {
    public static final String PREFIX = "locks/";
    private static final Duration FOREVER = Duration.ofDays(36_500);
    private static final int STATUS_MAX = 255;

    @Spec
    private CommandSpec spec;

    @Parameters(
            index = "0",
            paramLabel = "NAME",
            description = "Name of the lock. The lock's key is '" + PREFIX + "NAME'.")
    private String name;

    @Parameters(
            index = "1..*",
            paramLabel = "COMMAND",
            description = "Command and arguments to run, after '--'. Its environment contains the lock's key in "
                    + CommandSupervisor.KEY_VARIABLE + " and the fencing token in "
                    + CommandSupervisor.FENCING_TOKEN_VARIABLE + ".")
    private List<String> words = List.of();

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            description = "Time after which the lock expires unless it is renewed, from 1s to 10m (default: 30s)."
                    + " COMMAND keeps running through a cluster outage of up to a third of the TTL.")
    private String ttl;

    @Option(names = "--wait", paramLabel = "TIME", description = "Give up if the lock is not free within this time.")
    private String wait;

    @Option(names = "--no-wait", description = "Give up immediately if the lock is held.")
    private boolean noWait;

    @Option(
            names = "--value",
            paramLabel = "TEXT",
            description = "Value of the lock's key (default: user, host, PID, command and time).")
    private String value;

    @Option(
            names = "--conflict-exit-code",
            paramLabel = "CODE",
            description =
                    "Exit code to use if another client holds the lock (default: 9). With 0, no error is printed.")
    private Integer conflictStatus = ExitCode.LOCKED.value();

    @Override
    protected int exitStatus(Invocation invocation) throws IOException {
        ExternalCommand command = new ExternalCommand(program(), invocation);
        LockTimeouts lockTimeouts = timing();
        Deadline waitLimit = Deadline.in(waitLimit());
        validateOptions();
        String program = command.program().getFileName().toString();
        DetachedShell shell = DetachedShell.find();
        HolderInfo holderInfo = HolderInfo.of(
                PREFIX + name, OperatorIdentity.of(invocation.environment()), program, Optional.ofNullable(value));
        HedgedLockClient nodes = new HedgedLockClient(invocation.client(), lockTimeouts.hedgeDelay());
        Output output = invocation.output();
        LockAcquirer acquisition = new LockAcquirer(nodes, lockTimeouts, holderInfo, invocation.timeout(), output);
        try (SignalInterceptor signalInterceptor = new SignalInterceptor()) {
            try (HeldLock lock = acquisition.acquire(waitLimit)) {
                Optional<Integer> interrupted = signalInterceptor.stopInterrupting();
                if (interrupted.isPresent()) {
                    return interrupted.get();
                }
                signalInterceptor.handleTerminalSignals();
                return new CommandSupervisor(command, shell, lock, signalInterceptor, output).await();
            } catch (LockConflictException conflict) {
                return handleConflict(conflict, output);
            } catch (InterruptedException signal) {
                return signalInterceptor.stopInterrupting().orElse(ExitCode.INTERRUPTED.value());
            } finally {
                signalInterceptor.stopInterrupting();
                acquisition.release();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ExitCode.INTERRUPTED.value();
        }
    }

    private int handleConflict(LockConflictException conflict, Output output) {
        if (conflictStatus != 0) {
            throw new LockHeldException(conflict, conflictStatus);
        }
        output.verbose(conflict.getMessage());
        return 0;
    }

    private List<String> program() {
        return ExternalCommand.afterDelimiter(spec, words)
                .orElseThrow(() -> CtlException.usage(
                        "lock requires one name, followed by -- and a command", "raftkvctl lock NAME -- COMMAND"));
    }

    private LockTimeouts timing() {
        Duration time = ttl == null ? SessionApi.SESSION_TTL_DEFAULT : OptionValueParser.duration("--ttl", ttl);
        require(
                time.compareTo(SessionApi.TTL_MIN) >= 0 && time.compareTo(SessionApi.SESSION_TTL_MAX) <= 0,
                "--ttl must be from 1s to 10m; it does not limit how long the command runs");
        return new LockTimeouts(time);
    }

    private Duration waitLimit() {
        if (wait == null) {
            return noWait ? Duration.ZERO : FOREVER;
        }
        require(!noWait, "--wait cannot be combined with --no-wait");
        return Collections.min(List.of(OptionValueParser.duration("--wait", wait), FOREVER));
    }

    private void validateOptions() {
        require(!name.isBlank(), "the lock name is empty");
        // Such a name would look like the one that other clients use, but would be a different lock.
        require(
                name.equals(name.strip()) && name.chars().noneMatch(Character::isISOControl),
                "the lock name begins or ends with a space, or contains a control character such as a"
                        + " carriage return");
        require(conflictStatus >= 0 && conflictStatus <= STATUS_MAX, "--conflict-exit-code must be from 0 to 255");
        require(
                value == null || value.getBytes(StandardCharsets.UTF_8).length <= SessionApi.WAITING_VALUE_BYTES_MAX,
                "--value must not be longer than " + SessionApi.WAITING_VALUE_BYTES_MAX + " bytes");
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw CtlException.usage(message);
        }
    }

    /** Reports a lock conflict with the exit code that the user chose. */
    private static final class LockHeldException extends CtlException {
        private static final long serialVersionUID = 1L;

        private final int status;

        LockHeldException(LockConflictException conflict, int status) {
            super(
                    ExitCode.LOCKED,
                    conflict.getMessage(),
                    "to wait for the lock, use --wait 1h; raftkvctl runbook show lock",
                    conflict);
            this.status = status;
        }

        @Override
        public int exitStatus() {
            return status;
        }
    }
}
