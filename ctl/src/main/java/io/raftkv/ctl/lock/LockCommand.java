package io.raftkv.ctl.lock;

import io.raftkv.api.ExitCode;
import io.raftkv.api.SessionApi;
import io.raftkv.ctl.cli.ChildCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.LeafCommand;
import io.raftkv.ctl.client.Deadline;
import io.raftkv.ctl.journal.Operator;
import io.raftkv.ctl.lock.Acquisition.ConflictException;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.output.HumanDuration;
import io.raftkv.ctl.output.Output;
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

/** {@code raftkvctl lock}. */
@Command(
        name = "lock",
        description = {
            "Run a command while holding a lock of the cluster.",
            "It waits for the lock as long as it takes, unless --wait or --no-wait is given. It exits with the command's code;"
                    + " with 9 if somebody else has the lock, or if the lock was lost.",
            "The command and all that it starts are stopped before the lock can end, also when this process is killed. It can"
                    + " read a terminal on stdin, but cannot open /dev/tty: sudo and ssh cannot ask for a password."
        })
public final class LockCommand extends LeafCommand {
    private static final String PREFIX = "locks/";
    private static final Duration FOR_EVER = Duration.ofDays(36_500);
    private static final int STATUS_MAX = 255;

    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "NAME", description = "Of the lock; its key is " + PREFIX + "NAME.")
    private String name;

    @Parameters(
            index = "1..*",
            paramLabel = "COMMAND",
            description = "After --: a program and its arguments. It gets " + Supervision.KEY + " and "
                    + Supervision.FENCE + ".")
    private List<String> words = List.of();

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            description =
                    "How long the lock outlasts a holder that has died, from 1s to 10m (default: 30s). The command"
                            + " outlasts an outage of a third of it.")
    private String ttl;

    @Option(names = "--wait", paramLabel = "TIME", description = "Give up if the lock is not free within this time.")
    private String wait;

    @Option(names = "--no-wait", description = "Give up if the lock is not free now.")
    private boolean noWait;

    @Option(
            names = "--value",
            paramLabel = "TEXT",
            description = "Value of the key (default: user, host, pid, program and time).")
    private String value;

    @Option(
            names = "--conflict-exit-code",
            paramLabel = "CODE",
            description = "Exit code for giving up (default: 9). With 0, nothing is printed.")
    private Integer conflictStatus = ExitCode.LOCKED.value();

    @Override
    protected int exitStatus(Invocation invocation) throws IOException {
        ChildCommand command = new ChildCommand(program(), invocation);
        Timing timing = timing();
        Deadline patience = Deadline.in(patience());
        checkTheRest();
        String program = command.program().getFileName().toString();
        Shell shell = Shell.find();
        Claim claim =
                Claim.of(PREFIX + name, Operator.of(invocation.environment()), program, Optional.ofNullable(value));
        AnyNode nodes = new AnyNode(invocation.client(), timing.headStart());
        Output output = invocation.output();
        Acquisition acquisition = new Acquisition(nodes, timing, claim, invocation.timeout(), output);
        try (Signals signals = new Signals()) {
            try (HeldLock lock = acquisition.acquire(patience)) {
                Optional<Integer> interrupted = signals.endOfWaiting();
                if (interrupted.isPresent()) {
                    return interrupted.get();
                }
                signals.handleTerminalSignals();
                return new Supervision(command, shell, lock, signals, output).await();
            } catch (ConflictException conflict) {
                return giveUp(conflict, output);
            } catch (InterruptedException signal) {
                return signals.endOfWaiting().orElse(ExitCode.INTERRUPTED.value());
            } finally {
                signals.endOfWaiting();
                acquisition.release();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ExitCode.INTERRUPTED.value();
        }
    }

    private int giveUp(ConflictException conflict, Output output) {
        if (conflictStatus != 0) {
            throw new HeldByAnotherException(conflict, conflictStatus);
        }
        output.detail(conflict.getMessage());
        return 0;
    }

    private List<String> program() {
        return ChildCommand.behindDelimiter(spec, words)
                .orElseThrow(() -> new CtlException(
                        ExitCode.USAGE,
                        "lock takes one name, and a command after --",
                        "raftkvctl lock NAME -- COMMAND"));
    }

    private Timing timing() {
        Duration time = ttl == null ? SessionApi.SESSION_TTL_DEFAULT : duration("--ttl", ttl);
        require(
                time.compareTo(SessionApi.TTL_MIN) >= 0 && time.compareTo(SessionApi.SESSION_TTL_MAX) <= 0,
                "--ttl must be from 1s to 10m; it does not limit how long the command runs");
        return new Timing(time);
    }

    private Duration patience() {
        if (wait == null) {
            return noWait ? Duration.ZERO : FOR_EVER;
        }
        require(!noWait, "--wait does not go with --no-wait");
        return Collections.min(List.of(duration("--wait", wait), FOR_EVER));
    }

    private void checkTheRest() {
        require(!name.isBlank(), "the name of the lock is empty");
        // It would look like the name that others use, and exclude none of them.
        require(
                name.equals(name.strip()) && name.chars().noneMatch(Character::isISOControl),
                "the name of the lock begins or ends with a space, or has a control character such as a carriage return");
        require(conflictStatus >= 0 && conflictStatus <= STATUS_MAX, "--conflict-exit-code must be from 0 to 255");
        require(
                value == null || value.getBytes(StandardCharsets.UTF_8).length <= SessionApi.WAITING_VALUE_BYTES_MAX,
                "--value must not be longer than " + SessionApi.WAITING_VALUE_BYTES_MAX + " bytes");
    }

    private static Duration duration(String option, String text) {
        try {
            return HumanDuration.parse(text);
        } catch (IllegalArgumentException e) {
            throw new CtlException(ExitCode.USAGE, option + ": " + e.getMessage(), null, e);
        }
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new CtlException(ExitCode.USAGE, message);
        }
    }

    /** Ends raftkvctl with the status that the user has chosen. */
    private static final class HeldByAnotherException extends CtlException {
        private static final long serialVersionUID = 1L;

        private final int status;

        HeldByAnotherException(ConflictException conflict, int status) {
            super(
                    ExitCode.LOCKED,
                    conflict.getMessage(),
                    "wait for it, with --wait 1h; raftkvctl runbook show lock",
                    conflict);
            this.status = status;
        }

        @Override
        public int exitStatus() {
            return status;
        }
    }
}
