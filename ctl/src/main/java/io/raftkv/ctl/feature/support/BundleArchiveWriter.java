package io.raftkv.ctl.feature.support;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.TarHeaderEncoder;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.disk.LocalDisk;
import io.raftkv.disk.TemporaryDirectory;
import io.raftkv.util.ErrorMessages;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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
    private final TemporaryDirectory tempDirectory;
    private final Path tempFile;

    private BundleArchiveWriter(Path path, Instant createdAt) throws IOException {
        this.path = path;
        this.createdAt = createdAt;
        this.tempDirectory = TemporaryDirectory.createIn(path.getParent(), new LocalDisk(), "." + NAME_PREFIX);
        try {
            this.tempFile = Files.createTempFile(tempDirectory.path(), null, null);
        } catch (IOException e) {
            tempDirectory.close();
            throw e;
        }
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
            throw new CtlException(
                    ExitCode.USAGE,
                    "'" + target + "' is not a directory and does not end in .tar.gz",
                    "specify an existing directory, or a file such as bundle.tar.gz");
        }
        try {
            if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
                throw new FileAlreadyExistsException(path.toString());
            }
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
            try (FileChannel channel = FileChannel.open(tempFile, StandardOpenOption.WRITE);
                    GZIPOutputStream out = new GZIPOutputStream(Channels.newOutputStream(channel), BUFFER_BYTES)) {
                writeTar(files, out);
                out.finish();
                channel.force(true);
            }
            publish();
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

    /** Gives the archive its final name. A hard link never replaces a file, even one that is created concurrently. */
    private void publish() throws IOException {
        try {
            Files.createLink(path, tempFile);
        } catch (FileSystemException existsOrUnsupported) {
            Files.move(tempFile, path);
        }
        new LocalDisk().syncDirectory(path.getParent());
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
        tempDirectory.close();
    }
}
