package io.raftkv.ctl.testing;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;

/** A second build of the current agent that reports another version. It lets tests upgrade without the git history. */
public final class RelabeledAgent {
    private static final Path OWN_JAR =
            KillableCtl.AGENT.resolve("lib/raftkv-agent-" + ProjectVersion.CURRENT + ".jar");

    private RelabeledAgent() {}

    /** Creates a distribution in the directory, and returns the directory. */
    public static Path create(Path directory, String version) throws IOException {
        Path lib = Files.createDirectories(directory.resolve("lib"));
        Path bin = Files.createDirectories(directory.resolve("bin"));
        Files.copy(KillableCtl.AGENT.resolve("bin/raftkv-agent"), bin.resolve("raftkv-agent"));
        Files.createSymbolicLink(directory.resolve("native"), KillableCtl.AGENT.resolve("native"));
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(OWN_JAR.getParent(), "*.{jar,sh}")) {
            for (Path jar : jars) {
                if (!jar.equals(OWN_JAR)) {
                    Files.createSymbolicLink(lib.resolve(jar.getFileName()), jar);
                }
            }
        }
        createJar(lib, version);
        return directory;
    }

    /** Creates only the agent's own jar in the directory, and returns the jar. */
    public static Path createJar(Path directory, String version) throws IOException {
        Path jar = Files.copy(OWN_JAR, directory.resolve("raftkv-agent-" + version + ".jar"));
        try (FileSystem content = FileSystems.newFileSystem(jar)) {
            Files.writeString(
                    content.getPath("io/raftkv/main/build.properties"),
                    "version=" + version + "\nrevision=relabeled\n");
        }
        return jar;
    }
}
