package io.raftkv.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A mount that lasts until it is closed or the JVM exits. Requires root. */
public final class Mount implements Closeable {
    private final Path mountPoint;
    private final Thread atExit = new Thread(this::unmount);

    private Mount(Path mountPoint) {
        this.mountPoint = mountPoint;
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    /** @param arguments the arguments of {@code mount}, without the mount point */
    public static Mount at(Path mountPoint, String... arguments) {
        List<String> command = new ArrayList<>(List.of("mount"));
        command.addAll(List.of(arguments));
        command.add(mountPoint.toString());
        run(command.toArray(String[]::new));
        return new Mount(mountPoint);
    }

    /** Bind-mounts a directory onto itself, which makes it a mount point with the same contents. */
    public static Mount of(Path directory) {
        return at(directory, "--bind", directory.toString());
    }

    public static String run(String... command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new AssertionError(List.of(command) + ", which needs root: " + output);
            }
            return output.strip();
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private void unmount() {
        run("umount", "-l", mountPoint.toString());
    }

    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(atExit);
        unmount();
    }
}
