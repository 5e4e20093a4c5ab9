package io.raftkv.ctl.feature.support;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.TarHeaderEncoder;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.disk.OutputFile;
import io.raftkv.util.ErrorMessages;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.zip.GZIPOutputStream;

/**
 * Writes a support bundle's archive, which only its owner can read. The archive gets its final name only when it is
 * complete, and nothing is left behind otherwise.
 */
final class BundleArchiveWriter implements Closeable {
    private static final String NAME_PREFIX = "raftkv-support-";
    private static final int BUFFER_BYTES = 64 << 10;
    private static final DateTimeFormatter TIMESTAMP =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final Path path;
    private final Instant createdAt;
    private final OutputFile file;

    private BundleArchiveWriter(Path path, Instant createdAt) throws IOException {
        this.path = path;
        this.createdAt = createdAt;
        this.file = OutputFile.create(path);
    }

    /**
     * Checks that the archive can be written before any data is collected.
     *
     * @param target a new file or an existing directory
     */
    static BundleArchiveWriter prepare(Path target, String context, Instant now) {
        Path path = target.toAbsolutePath();
        if (Files.isDirectory(path)) {
            path = path.resolve(NAME_PREFIX + context + "-" + TIMESTAMP.format(now) + ".tar.gz");
        } else if (!path.toString().matches("(?is).*\\.(tar\\.gz|tgz)")) {
            throw CtlException.usage(
                    "'" + target + "' is not a directory and does not end in .tar.gz",
                    "specify an existing directory, or a file such as bundle.tar.gz");
        }
        try {
            return new BundleArchiveWriter(path, now);
        } catch (IOException e) {
            throw failure(path, e);
        }
    }

    Path path() {
        return path;
    }

    /**
     * Writes and publishes the archive.
     *
     * @param files the contents by path; paths must be short and ASCII
     * @return the archive's size in bytes
     */
    long write(Map<String, String> files) {
        try {
            ByteArrayOutputStream archive = new ByteArrayOutputStream();
            try (GZIPOutputStream out = new GZIPOutputStream(archive, BUFFER_BYTES)) {
                writeTar(files, out);
            }
            file.commit(archive.toByteArray());
            return Files.size(path);
        } catch (IOException e) {
            throw failure(path, e);
        }
    }

    private void writeTar(Map<String, String> files, OutputStream out) throws IOException {
        for (Map.Entry<String, String> file : files.entrySet()) {
            byte[] bytes = file.getValue().getBytes(StandardCharsets.UTF_8);
            out.write(TarHeaderEncoder.file(
                    NAME_PREFIX + TIMESTAMP.format(createdAt) + "/" + file.getKey(), bytes.length, createdAt));
            out.write(bytes);
            out.write(new byte[TarHeaderEncoder.paddingBytes(bytes.length)]);
        }
        out.write(new byte[2 * TarHeaderEncoder.BLOCK_BYTES]);
    }

    private static CtlException failure(Path path, IOException problem) {
        ExitCode code =
                problem instanceof FileAlreadyExistsException ? ExitCode.REFUSED : CtlException.exitCodeOf(problem);
        return new CtlException(
                code == ExitCode.FAILURE ? ExitCode.NOT_WRITABLE : code,
                "cannot write " + path + ": " + ErrorMessages.reason(problem),
                "specify another file or directory",
                problem);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
