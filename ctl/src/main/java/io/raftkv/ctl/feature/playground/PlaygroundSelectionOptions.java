package io.raftkv.ctl.feature.playground;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.context.StateDirectoryLocator;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/**
 * Command-line options that select a playground by name, which is also its context name.
 *
 * <p>The files are in the user's state directory unless {@code --dir} is given. In that case, a symbolic link in the
 * state directory points to them, so that later commands need only the name.
 */
final class PlaygroundSelectionOptions {
    @Option(
            names = "--name",
            paramLabel = "NAME",
            defaultValue = "playground",
            description = "Name of the playground and of its context (default: '${DEFAULT-VALUE}').")
    private String name;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Directory for the playground's files (default: under your state directory).")
    private Path givenDirectory;

    String name() {
        if (!name.matches("[A-Za-z0-9][A-Za-z0-9._-]*")) {
            throw CtlException.usage("'" + name + "' is not a valid name for a playground");
        }
        return name;
    }

    Path directory(Map<String, String> environment) {
        return givenDirectory != null ? givenDirectory.toAbsolutePath().normalize() : registeredPath(environment);
    }

    /** Resolves the registered link, so that a node's paths do not depend on how its playground was selected. */
    Optional<Playground> find(Map<String, String> environment) throws IOException {
        Path directory = directory(environment);
        boolean linked = givenDirectory == null && Files.isSymbolicLink(directory);
        return Playground.find(linked ? directory.resolveSibling(Files.readSymbolicLink(directory)) : directory);
    }

    /** @throws CtlException if the playground does not exist */
    Playground require(Map<String, String> environment) throws IOException {
        return find(environment)
                .orElseThrow(() -> CtlException.notFound(
                        "there is no playground '" + name() + "' in " + directory(environment),
                        command("raftkvctl playground start --name %s", name())));
    }

    /** Links a playground outside the state directory so that it can be found by name. */
    void register(Map<String, String> environment) throws IOException {
        if (givenDirectory == null) {
            return;
        }
        Path link = registeredPath(environment);
        Files.createDirectories(link.getParent());
        unregister(environment);
        if (Files.exists(link)) {
            throw CtlException.refused(
                    "there is already a playground '" + name() + "' in " + link.toRealPath(),
                    "choose another name with --name");
        }
        Files.createSymbolicLink(link, directory(environment));
    }

    void unregister(Map<String, String> environment) throws IOException {
        Path link = registeredPath(environment);
        if (Files.isSymbolicLink(link) && Playground.find(link).isEmpty()) {
            Files.deleteIfExists(link);
        }
    }

    private Path registeredPath(Map<String, String> environment) {
        return StateDirectoryLocator.of(environment).resolve("playgrounds").resolve(name());
    }
}
