package io.raftkv.ctl.feature.doctor;

import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.ClockOffset;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.HostCommand;
import io.raftkv.ctl.base.host.HostConnector;
import io.raftkv.ctl.base.host.ShellScript;
import io.raftkv.ctl.base.remedy.ActionKind;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.util.ShellCommand;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Information from a node's host that the agent does not have or can no longer report.
 *
 * @param clockOffsetSeconds the amount by which the host's clock is ahead of this machine's
 * @param clockErrorSeconds the offset's uncertainty, caused by the round trip
 * @param byHand converts a shell line into the command that an operator types here to run it on the host
 */
record HostFacts(
        Map<String, String> facts, double clockOffsetSeconds, double clockErrorSeconds, UnaryOperator<String> byHand) {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final int OVERLOAD_PER_CPU = 4;

    /** @param names the host names that the host must be able to resolve */
    static HostFacts collect(
            HostConnector hosts, NodeEntry node, Path dataDirectory, List<String> names, List<Integer> ports) {
        Host host = hosts.host(node);
        ClockOffset clock = host.clock();
        String script = ShellScript.load("host-facts.sh");
        HostCommand inspection = host.privileged(
                        "sh",
                        "-c",
                        script,
                        "inspect the host",
                        dataDirectory.toString(),
                        node.serviceName(),
                        String.join(" ", names))
                .append(ports.stream().map(String::valueOf).toList())
                .withTimeout(TIMEOUT);
        return new HostFacts(
                host.run(inspection).properties(),
                clock.millis() / 1e3,
                clock.errorMillis() / 1e3,
                line -> hosts.manualCommand(node, line));
    }

    /** Returns the command that an operator types here to run a {@link ShellCommand#command} on the host. */
    String command(String template, Object... arguments) {
        return byHand.apply(ShellCommand.command(template, arguments));
    }

    Remedy repair(String template, Object... arguments) {
        return ActionKind.REPAIR_HOST.run(command(template, arguments));
    }

    /** Returns a copy with a fact that was not collected by the script. */
    HostFacts with(String name, boolean holds) {
        Map<String, String> all = new HashMap<>(facts);
        if (holds) {
            all.put(name, "yes");
        }
        return new HostFacts(all, clockOffsetSeconds, clockErrorSeconds, byHand);
    }

    Optional<String> fact(String name) {
        return Optional.ofNullable(facts.get(name));
    }

    String unit() {
        return fact("Id").orElse("raftkv");
    }

    boolean isMasked() {
        return fact("LoadState").equals(Optional.of("masked"));
    }

    Optional<Long> number(String name) {
        return fact(name).filter(text -> text.matches("\\d{1,18}")).map(Long::valueOf);
    }

    /**
     * Returns the load average per CPU if it is high enough to delay all processes.
     *
     * @param average {@code load} for the last minute, or {@code load15} for the last 15 minutes
     */
    Optional<Long> overload(String average) {
        return number(average).filter(processes -> processes >= OVERLOAD_PER_CPU);
    }

    /** Returns the service's uptime, if it is running. */
    Optional<Duration> serviceUptime() {
        return number("uptime")
                .flatMap(uptime -> number("ActiveEnterTimestampMonotonic")
                        .filter(micros -> micros > 0)
                        .map(micros -> Duration.ofSeconds(Math.max(0, uptime - micros / 1_000_000))));
    }
}
