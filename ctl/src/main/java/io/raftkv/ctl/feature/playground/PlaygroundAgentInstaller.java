package io.raftkv.ctl.feature.playground;

import io.raftkv.ctl.base.host.AgentBinaryReport;
import io.raftkv.ctl.base.host.AgentInstaller;
import io.raftkv.ctl.base.host.AgentPackage;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.HostCommand;
import io.raftkv.ctl.base.host.ShellScript;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.UncheckedIo;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Manages the agent binary of a playground node. The binary runs in place on this machine, so its path is its
 * identifier.
 */
record PlaygroundAgentInstaller(Playground playground, PlaygroundNode node) implements AgentInstaller {
    /** Allows for a busy machine, on which all nodes are checked at once and each check starts several JVMs. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @Override
    public Optional<String> installed() {
        return Optional.of(currentBinary().toString());
    }

    private Path currentBinary() {
        return UncheckedIo.get(() -> playground.binaryOf(node));
    }

    @Override
    public Optional<String> previous() {
        return UncheckedIo.get(playground.filesOf(node)::previousBinary)
                .filter(before -> !before.equals(currentBinary()))
                .map(Path::toString);
    }

    @Override
    public String stage(AgentPackage agentPackage, Duration timeout) {
        return switch (agentPackage.kind()) {
            case TREE -> agentPackage.path().resolve("bin/raftkv-agent").toString();
            case FILE -> agentPackage.path().toString();
            case DEB, RPM ->
                throw CtlException.refused(
                        "a playground cannot install packages: specify a distribution directory, such"
                                + " as /usr/lib/raftkv-agent");
        };
    }

    @Override
    public void saveForRollback() {}

    @Override
    public AgentBinaryReport inspect(String mark) {
        String configuration = playground.filesOf(node).config().toString();
        return AgentBinaryReport.parse(node.id(), run(ShellScript.load("playground-examine.sh"), mark, configuration));
    }

    @Override
    public List<String> validate(String configuration) {
        return run(ShellScript.load("playground-validate.sh"), currentBinary().toString(), configuration);
    }

    private static List<String> run(String script, String program, String configuration) {
        return Host.local(Host.THIS_MACHINE)
                .run(HostCommand.of("sh", "-c", script, "examine", program, configuration)
                        .withTimeout(TIMEOUT))
                .lines();
    }

    @Override
    public String signToken(String name, Duration ttl) {
        String configuration = playground.filesOf(node).config().toString();
        return Host.local(node.id())
                .require(HostCommand.of(
                        currentBinary().toString(),
                        "token",
                        "--config",
                        configuration,
                        "--role=admin",
                        "--expires=" + ttl.toSeconds() + "s",
                        name))
                .text()
                .strip();
    }

    @Override
    public void awaitPackageManager(String mark, Duration timeout) {}

    @Override
    public void install(String mark, Duration timeout) {
        Path next = Path.of(mark);
        if (!next.equals(currentBinary())) {
            UncheckedIo.run(() -> playground.filesOf(node).switchBinary(currentBinary(), next));
        }
    }

    @Override
    public AgentPackage fetch(Path directory) {
        return UncheckedIo.get(() -> AgentPackage.of(currentBinary().getParent().getParent()));
    }

    @Override
    public void remove() {}

    @Override
    public void prune() {}
}
