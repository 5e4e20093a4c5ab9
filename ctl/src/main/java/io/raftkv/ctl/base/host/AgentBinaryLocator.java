package io.raftkv.ctl.base.host;

import io.raftkv.ctl.base.output.CtlException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Locates the {@code raftkv-agent} binary on this machine. */
public final class AgentBinaryLocator {
    public static final String VARIABLE = "RAFTKV_AGENT";
    private static final String NAME = "raftkv-agent";

    private AgentBinaryLocator() {}

    /**
     * Checks {@code RAFTKV_AGENT}, then the locations next to this {@code raftkvctl} installation (packages install
     * both programs together, and a build uses {@code agent/target/dist}), then {@code PATH}.
     *
     * @throws CtlException if the binary is not found; the message names the searched locations
     */
    public static Path find(Map<String, String> environment) {
        String given = environment.get(VARIABLE);
        if (given != null && !given.isBlank()) {
            Path program = Path.of(given).toAbsolutePath();
            if (!Files.isExecutable(program)) {
                throw CtlException.refused(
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
                .orElseThrow(() -> CtlException.refused(
                        NAME + " was not found next to this program or on PATH",
                        "install it, or set " + VARIABLE
                                + " to its path; on a host that is not a node, also disable its service"));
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

    /**
     * Returns the parent of the {@code lib/} directory that contains this class's JAR, or its equivalent for classes in
     * {@code target/}.
     */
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
