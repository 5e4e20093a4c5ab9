package io.raftkv.ctl.base.host;

import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.disk.UserPath;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * An agent package that the operator supplies for installation. The format is detected from the content, because
 * downloads may be renamed.
 *
 * @param path the absolute path
 */
public record AgentPackage(Path path, AgentPackage.Kind kind) {
    /** The package format. */
    public enum Kind {
        DEB("!<arch>\ndebian"),
        RPM("\u00ed\u00ab\u00ee\u00db"),
        /** One executable file, {@code kvstore}. */
        FILE("#!"),
        /** A distribution directory, as built in {@code agent/target/dist}, or an archive of that directory. */
        TREE("\u001f\u008b");

        private final byte[] magic;

        Kind(String magic) {
            this.magic = magic.getBytes(StandardCharsets.ISO_8859_1);
        }

        private boolean matches(byte[] bytes) {
            return bytes.length >= magic.length && Arrays.equals(magic, 0, magic.length, bytes, 0, magic.length);
        }

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final int HEADER_BYTES = 16;

    /** @throws CtlException if the path is not an installable agent package */
    public static AgentPackage of(Path given) throws IOException {
        Path path = UserPath.requireSeekable(given, "a package is read once for each host")
                .toAbsolutePath()
                .normalize();
        if (Files.isDirectory(path)) {
            if (Files.isExecutable(path.resolve("bin/raftkv-agent")) && Files.isDirectory(path.resolve("lib"))) {
                return new AgentPackage(path, Kind.TREE);
            }
            throw unknown(given);
        }
        byte[] start;
        try (InputStream in = Files.newInputStream(path)) {
            start = in.readNBytes(HEADER_BYTES);
        }
        return Arrays.stream(Kind.values())
                .filter(kind -> kind.matches(start))
                .findFirst()
                .map(kind -> new AgentPackage(path, kind))
                .orElseThrow(() -> unknown(given));
    }

    private static CtlException unknown(Path given) {
        return CtlException.usage(
                given + " is not a raftkv-agent package",
                "specify a .deb or .rpm package, the single-file binary kvstore, or a distribution"
                        + " directory (agent/target/dist)");
    }

    public String name() {
        return path.getFileName().toString();
    }

    /** Returns the bytes to upload. A directory is sent as an archive that uses the installation paths. */
    CopySource source() {
        return Files.isDirectory(path) ? this::archive : CopySource.of(path);
    }

    /** Creates a reproducible archive, because the copy is verified by its hash. */
    private InputStream archive() throws IOException {
        List<String> command = List.of(
                "tar",
                "--create",
                "--gzip",
                "--sort=name",
                "--owner=0",
                "--group=0",
                "--exclude=*.jsa",
                "--exclude=*.aot",
                "--exclude=*.classes",
                "--transform=s,^\\.,usr/lib/raftkv-agent,",
                "--directory=" + path,
                ".");
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().put("GZIP", "-n");
        return builder.start().getInputStream();
    }
}
