package io.raftkv.ctl.base.host;

import io.raftkv.api.OfflineException;
import io.raftkv.datadir.DataLocation;
import io.raftkv.datadir.DataMove;
import io.raftkv.datadir.DataMover;
import io.raftkv.datadir.LocalDataMover;
import io.raftkv.datadir.MoveProgram;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;

/**
 * Moves data directories on a host by running its agent binary. If the binary is missing, uploads the few
 * required classes and runs them with the host's Java.
 */
public final class HostDataMover implements DataMover {
    /** Moves data on this machine, with the current user's privileges. */
    public static final DataMover LOCAL = HostDataMover::moveLocally;

    private static final List<String> PACKAGES = List.of("api", "datadir", "disk", "util");

    private final Host host;
    private final OfflineAgentRunner agent;

    HostDataMover(Host host) {
        this.host = host;
        this.agent = new OfflineAgentRunner(host, "raftkv-agent", host.usesSudo()).exitWithParent();
    }

    private static Optional<Path> moveLocally(DataMove move, DataLocation place) throws IOException {
        try {
            return LocalDataMover.of(LocalDataMover.FILES).move(move, place);
        } catch (OfflineException e) {
            throw OfflineAgentRunner.failure(e);
        }
    }

    @Override
    public Optional<Path> move(DataMove move, DataLocation place) {
        List<String> kept = new ArrayList<>();
        List<String> arguments = new ArrayList<>(MoveProgram.arguments(move, place));
        arguments.add(0, "move");
        try {
            agent.run(arguments, kept::add);
        } catch (HostException e) {
            if (e.problem() != HostProblem.COMMAND_NOT_FOUND) {
                throw e;
            }
            agent.run(
                    host.privileged("sh", "-c", ShellScript.load("move-data.sh"))
                            .append(arguments)
                            .withInput(HostDataMover::writeJar)
                            .withTimeout(HostCommand.NO_LIMIT),
                    kept::add);
        }
        return kept.stream().findFirst().map(Path::of);
    }

    /** Writes the required classes as a JAR, reading them from the running JAR or an unpackaged build. */
    private static void writeJar(OutputStream out) throws IOException {
        Path code = Path.of(URI.create(MoveProgram.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString()));
        if (Files.isDirectory(code)) {
            writeJar(code, out);
            return;
        }
        try (FileSystem jar = FileSystems.newFileSystem(code)) {
            writeJar(jar.getPath("/"), out);
        }
    }

    private static void writeJar(Path classes, OutputStream out) throws IOException {
        try (JarOutputStream jar = new JarOutputStream(out)) {
            for (String name : PACKAGES) {
                try (Stream<Path> files =
                        Files.list(classes.resolve("io/raftkv").resolve(name))) {
                    for (Path file : (Iterable<Path>) files.filter(Files::isRegularFile)::iterator) {
                        jar.putNextEntry(new ZipEntry("io/raftkv/" + name + "/" + file.getFileName()));
                        Files.copy(file, jar);
                    }
                }
            }
        }
    }
}
