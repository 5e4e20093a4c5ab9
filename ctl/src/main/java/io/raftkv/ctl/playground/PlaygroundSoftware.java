package io.raftkv.ctl.playground;

import io.raftkv.ctl.hosts.AgentPackage;
import io.raftkv.ctl.hosts.Host;
import io.raftkv.ctl.hosts.HostCommand;
import io.raftkv.ctl.hosts.Software;
import io.raftkv.ctl.hosts.Software.ProgramReport;
import io.raftkv.ctl.playground.Playground.PlaygroundException;
import io.raftkv.ctl.playground.PlaygroundPlan.PlaygroundNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The program of one node of a playground. It runs where it lies on this machine, so its path is its mark. */
final class PlaygroundSoftware implements Software {
    private static final String EXAMINE = """
            "$1" --formats 2>/dev/null </dev/null || "$1" --version </dev/null
            """;

    private static final String VALIDATE = """
            problems=$("$1" --config "$2" --validate </dev/null 2>&1 >/dev/null) || echo "$problems"
            """;

    private final Playground playground;
    private final PlaygroundNode node;

    PlaygroundSoftware(Playground playground, PlaygroundNode node) {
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
                        "a playground installs nothing: give a distribution directory, such as /usr/lib/raftkv-agent");
        };
    }

    @Override
    public void keep() {}

    @Override
    public ProgramReport examine(String mark) {
        String configuration = playground.filesOf(node).config().toString();
        return ProgramReport.parse(node.id(), run(EXAMINE + VALIDATE, mark, configuration));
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
                playground.filesOf(node).exchangeProgram(now(), next);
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
