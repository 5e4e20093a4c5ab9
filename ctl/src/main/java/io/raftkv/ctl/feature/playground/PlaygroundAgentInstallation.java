package io.raftkv.ctl.feature.playground;

import io.raftkv.api.node.BinaryFormats;
import io.raftkv.ctl.base.host.AgentBinaryReport;
import io.raftkv.ctl.base.host.AgentInstallation;
import io.raftkv.ctl.base.host.AgentPackage;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.HostCommand;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.cli.InitialAccess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The program of one node of a playground. It runs where it lies on this machine, so its path is its mark. */
final class PlaygroundAgentInstallation implements AgentInstallation {
    private static final String EXAMINE = """
            "$1" --formats 2>/dev/null </dev/null || "$1" --version </dev/null
            """;

    private static final String VALIDATE = """
            problems=$("$1" --config "$2" --validate </dev/null 2>&1 >/dev/null) || echo "$problems"
            """;

    private final Playground playground;
    private final PlaygroundNode node;

    PlaygroundAgentInstallation(Playground playground, PlaygroundNode node) {
        this.playground = playground;
        this.node = node;
    }

    @Override
    public Optional<String> installed() {
        return Optional.of(now().toString());
    }

    private Path now() {
        try {
            return playground.programOf(node);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Optional<String> previous() {
        try {
            return playground
                    .filesOf(node)
                    .programBefore()
                    .filter(before -> !before.equals(now()))
                    .map(Path::toString);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String bring(AgentPackage brought, Duration timeout) {
        return switch (brought.kind()) {
            case TREE -> brought.path().resolve("bin/raftkv-agent").toString();
            case FILE -> brought.path().toString();
            case DEB, RPM ->
                throw new PlaygroundException(
                        "a playground cannot install packages: specify a distribution directory, such"
                                + " as /usr/lib/raftkv-agent");
        };
    }

    @Override
    public void keep() {}

    @Override
    public AgentBinaryReport examine(String mark) {
        Path configuration = playground.filesOf(node).config();
        AgentBinaryReport report =
                AgentBinaryReport.parse(node.id(), run(EXAMINE + VALIDATE, mark, configuration.toString()));
        if (InitialAccess.knowsTokens(report.program())) {
            return report;
        }
        try {
            Optional<String> fitting = playground.filesOf(node).configWithoutNames();
            if (fitting.isEmpty()) {
                return report;
            }
            Path trial = Files.createTempFile(configuration.getParent(), "config", ".yaml");
            try {
                Files.writeString(trial, fitting.get());
                return new AgentBinaryReport(
                        report.program(),
                        run(VALIDATE, mark, trial.toString()).stream()
                                .map(problem -> problem.replace(trial.toString(), configuration.toString()))
                                .toList());
            } finally {
                Files.delete(trial);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** @return empty if it does not say what it is */
    static Optional<BinaryFormats> formatsOf(Path program) {
        try {
            return Optional.of(AgentBinaryReport.parse(Host.THIS_MACHINE, run(EXAMINE, program.toString(), ""))
                    .program());
        } catch (HostException doesNotRun) {
            return Optional.empty();
        }
    }

    @Override
    public List<String> validate(String configuration) {
        return run(VALIDATE, now().toString(), configuration);
    }

    private static List<String> run(String script, String program, String configuration) {
        return Host.here(Host.THIS_MACHINE)
                .run(HostCommand.of("sh", "-c", script, "examine", program, configuration))
                .lines();
    }

    @Override
    public String signToken(String name, Duration life) {
        String configuration = playground.filesOf(node).config().toString();
        return Host.here(node.id())
                .require(HostCommand.of(
                        now().toString(),
                        "token",
                        "--config",
                        configuration,
                        "--role=admin",
                        "--expires=" + life.toSeconds() + "s",
                        name))
                .text()
                .strip();
    }

    @Override
    public void awaitTurn(String mark, Duration timeout) {}

    @Override
    public void install(String mark, Duration timeout) {
        try {
            Path next = Path.of(mark);
            if (!next.equals(now())) {
                NodeDirectory files = playground.filesOf(node);
                Optional<String> fitting = files.configWithoutNames();
                if (fitting.isPresent()
                        && formatsOf(next).filter(InitialAccess::knowsTokens).isEmpty()) {
                    Files.writeString(files.config(), fitting.get());
                }
                files.exchangeProgram(now(), next);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public AgentPackage fetch(Path directory) {
        try {
            return AgentPackage.of(now().getParent().getParent());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void remove() {}

    @Override
    public void tidy() {}
}
