package io.raftkv.ctl.base.host;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the program {@code raftkv-agent} of this machine. */
public final class AgentBinaryLocator {
    private static final String VARIABLE = "RAFTKV_AGENT";
    private static final String NAME = "raftkv-agent";

    private AgentBinaryLocator() {}

    /**
     * Looks at {@code RAFTKV_AGENT}, then beside this installation of {@code raftkvctl} (packages put both programs into
     * one place, a build into {@code agent/target/dist}), then along {@code PATH}.
     *
     * @throws CtlException when there is none, naming the places
     */
    public static Path find(Map<String, String> environment) {
        String given = environment.get(VARIABLE);
        if (given != null && !given.isBlank()) {
            Path program = Path.of(given).toAbsolutePath();
            if (!Files.isExecutable(program)) {
                throw new CtlException(
                        ExitCode.REFUSED,
                        VARIABLE + " is set to " + program + ", which cannot be executed",
                        "set it to the path of raftkv-agent, or unset it");
            }
            return program;
        }
        List<Path> candidates = Stream.concat(
                        installationCandidates().stream(), pathCandidates(environment.getOrDefault("PATH", "")))
                .toList();
        return candidates.stream()
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new CtlException(
                        ExitCode.REFUSED,
                        NAME + " was not found next to this program or on PATH",
                        "install it, or set " + VARIABLE + " to its path"));
    }

    private static List<Path> installationCandidates() {
        return installation()
                .map(home -> Stream.of(
                                home.resolve("bin").resolve(NAME),
                                home.resolveSibling(NAME).resolve("bin").resolve(NAME),
                                home.resolve("../../../agent/target/dist/bin").resolve(NAME))
                        .map(Path::normalize)
                        .toList())
                .orElse(List.of());
    }

    /** @return the directory above {@code lib/} with this class's jar, or the like for classes in {@code target/} */
    private static Optional<Path> installation() {
        try {
            Path code = Path.of(Objects.requireNonNull(
                            AgentBinaryLocator.class.getProtectionDomain().getCodeSource())
                    .getLocation()
                    .toURI());
            // target/dist/lib/raftkv-ctl.jar, and target/classes when run from a build that was not packaged
            Path home = Files.isDirectory(code)
                    ? code.resolveSibling("dist")
                    : code.getParent().getParent();
            return Optional.ofNullable(home);
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    private static Stream<Path> pathCandidates(String path) {
        return Stream.of(path.split(":"))
                .filter(directory -> !directory.isEmpty())
                .map(directory -> Path.of(directory).resolve(NAME).toAbsolutePath());
    }
}
