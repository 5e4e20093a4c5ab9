package io.raftkv.ctl.base.host;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.CtlException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Controls a node's systemd unit on its host. */
public record SystemdService(Host host, String unit) implements HostService {
    private static final int JOURNAL_TAIL_LINES = 10;
    /** systemctl(1), EXIT STATUS: the unit is not loaded. */
    private static final int NOT_LOADED_STATUS = 5;

    private static final Pattern UNKNOWN = Pattern.compile("Unit \\S+ (not found|not loaded|could not be found)");
    private static final Pattern JOURNAL_ACCESS_DENIED =
            Pattern.compile("not seeing messages from other users|insufficient permissions");

    /**
     * Starts the unit, which can take as long as the unit's own timeout. With {@code Type=notify}, the start completes
     * when the agent responds.
     */
    @Override
    public void start(Duration timeout) {
        systemctl("start", timeout);
    }

    @Override
    public void stop(Duration timeout) {
        systemctl("stop", timeout);
    }

    private void systemctl(String verb, Duration timeout) {
        if (!verb.equals("stop")) {
            // systemd does not start a unit for minutes if it crashed too often, even if the fault has been fixed.
            host.run(host.privileged("systemctl", "reset-failed", "--", unit));
        }
        HostCommand command = host.privileged("systemctl", verb, "--", unit).withTimeout(timeout);
        CommandOutcome outcome = host.run(command);
        if (outcome.isSuccess()) {
            return;
        }
        if (outcome.exitStatus() == NOT_LOADED_STATUS
                || UNKNOWN.matcher(outcome.errors()).find()) {
            throw unknownUnit();
        }
        if (outcome.errors().contains("Assertion failed")) {
            startGuard().ifPresent(guard -> {
                throw guard.refusal(host.node());
            });
        }
        throw new HostException(
                HostProblem.SERVICE_FAILED,
                host.node() + ": systemctl " + verb + " " + unit + " failed: "
                        + outcome.errors().lines().findFirst().orElse("no error message") + journalTail(),
                outcome.errors().contains(" is masked")
                        ? command("the service is masked; on its host: systemctl unmask %s", unit)
                        : command("raftkvctl doctor; for the whole log: raftkvctl node logs %s", host.node()));
    }

    private HostException unknownUnit() {
        return new HostException(
                HostProblem.SERVICE_UNKNOWN,
                host.node() + ": systemd on the host has no service '" + unit + "'",
                "install the package, or set service=NAME in the inventory");
    }

    private String journalTail() {
        List<String> lines = new ArrayList<>();
        try {
            log(LogQuery.last(JOURNAL_TAIL_LINES), lines::add);
        } catch (CtlException unreadable) {
            return "";
        }
        return lines.isEmpty() ? "" : "; its journal ends with\n" + String.join("\n", lines);
    }

    @Override
    public ServiceStatus status() {
        CommandOutcome outcome = host.require(HostCommand.of(
                "systemctl", "show", "--no-pager", "--property=LoadState,ActiveState,SubState,MainPID", "--", unit));
        Map<String, String> properties = outcome.properties();
        if ("not-found".equals(properties.get("LoadState"))) {
            throw unknownUnit();
        }
        String active = properties.getOrDefault("ActiveState", "unknown");
        String pid = properties.getOrDefault("MainPID", "0");
        return new ServiceStatus(
                state(active),
                pid.matches("[1-9][0-9]*") ? Optional.of(Long.valueOf(pid)) : Optional.empty(),
                active + " (" + properties.getOrDefault("SubState", "unknown") + ")");
    }

    @Override
    public boolean startsAtBoot() {
        return host.run(HostCommand.of("systemctl", "is-enabled", "--quiet", "--", unit))
                .isSuccess();
    }

    @Override
    public void setStartsAtBoot(boolean enabled) {
        host.require(host.privileged("systemctl", enabled ? "enable" : "disable", "--quiet", "--", unit));
    }

    @Override
    public boolean isFreshInstallation() {
        String script = ShellScript.load("fresh-installation.sh");
        HostCommand inspection = host.privileged(
                "sh", "-c", script, "inspect the installation", unit, NodeEntry.DATA_DIRECTORY.toString());
        return host.require(inspection).lines().contains("fresh");
    }

    @Override
    public Optional<StartGuard> startGuard() {
        return new StartGuardDropIn(host, unit).read();
    }

    @Override
    public void setStartGuard(StartGuard guard) {
        new StartGuardDropIn(host, unit).write(guard);
    }

    @Override
    public void liftStartGuard() {
        new StartGuardDropIn(host, unit).delete();
    }

    @Override
    public AgentInstaller software() {
        return new HostAgentInstaller(host, unit);
    }

    @Override
    public NodeFileAccess files() {
        return NodeFileAccess.of(host);
    }

    /** Maps the unit states that are listed in systemd(1), "Units". */
    private static ServiceState state(String active) {
        return switch (active) {
            case "active", "reloading" -> ServiceState.RUNNING;
            case "activating" -> ServiceState.STARTING;
            case "deactivating" -> ServiceState.STOPPING;
            case "failed" -> ServiceState.FAILED;
            default -> ServiceState.STOPPED;
        };
    }

    /**
     * Reads the journal. Some journalctl versions return the oldest lines if given both a time and a count. If the
     * count is reached, the newest lines are all recent enough, so they are requested again without the time.
     */
    @Override
    public void log(LogQuery query, Consumer<String> lines) {
        if (query.since().isEmpty()
                || query.until().isPresent()
                || query.follow()
                || query.linesMax() >= LogQuery.ALL) {
            journal(query, lines);
            return;
        }
        List<String> buffered = new ArrayList<>();
        journal(query, buffered::add);
        if (buffered.size() < query.linesMax()) {
            buffered.forEach(lines);
        } else {
            journal(LogQuery.last(query.linesMax()), lines);
        }
    }

    private void journal(LogQuery query, Consumer<String> lines) {
        List<String> arguments = new ArrayList<>(List.of("--unit=" + unit, "--lines=" + query.linesMax()));
        query.since().ifPresent(age -> arguments.add("--since=-" + Math.max(1, age.toSeconds()) + "s"));
        query.until().ifPresent(age -> arguments.add("--until=-" + age.toSeconds() + "s"));
        if (query.follow()) {
            arguments.add("--follow");
        }
        HostCommand command = host.privileged("journalctl", "--no-pager", "--output=short-iso")
                .append(arguments);
        CommandOutcome outcome =
                host.stream(query.follow() ? command.withTimeout(HostCommand.NO_LIMIT) : command, line -> {
                    // Skip journalctl's own notices, such as the journal's start or "No entries".
                    if (!line.startsWith("-- ")) {
                        lines.accept(HostOutputRedactor.of(line));
                    }
                });
        if (JOURNAL_ACCESS_DENIED.matcher(outcome.errors()).find()) {
            throw new HostException(
                    HostProblem.HOST_ACCESS_DENIED,
                    host.node() + ": this user may not read the journal of " + unit,
                    "set sudo=true for the node in the inventory, or add the user to the group systemd-journal");
        }
        if (!outcome.isSuccess()) {
            throw new HostException(
                    HostProblem.HOST_COMMAND_FAILED,
                    host.node() + ": journalctl exited with code " + outcome.exitStatus() + ": "
                            + HostFailureClassifier.lastLine(outcome.errors()),
                    null);
        }
    }
}
