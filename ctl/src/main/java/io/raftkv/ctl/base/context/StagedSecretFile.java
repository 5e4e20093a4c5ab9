package io.raftkv.ctl.base.context;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.disk.LocalDisk;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;

/**
 * A secret on its way into a file. It is on the disk before the cluster hears of it, and takes the place of what is there only
 * when the cluster has taken it: so neither a full disk nor a refusal leaves somebody without a valid token.
 */
public final class StagedSecretFile implements AutoCloseable {
    private final Path file;
    private final Path next;

    private StagedSecretFile(Path file, Path next) {
        this.file = file;
        this.next = next;
    }

    /** Only its owner may read it. A file that it replaces keeps its owner and mode, because a program reads it. */
    public static StagedSecretFile prepare(Path wanted, String secret) throws IOException {
        boolean replaces = Files.exists(wanted);
        if (replaces && !Files.isRegularFile(wanted)) {
            throw new CtlException(ExitCode.USAGE, wanted + " is not a file", "specify a file for the secret");
        }
        Path file = replaces ? wanted.toRealPath() : wanted.toAbsolutePath();
        Path next = null;
        try {
            next = Files.createTempFile(file.getParent(), "." + file.getFileName(), ".new");
            Files.write(next, (secret + "\n").getBytes(StandardCharsets.US_ASCII), StandardOpenOption.SYNC);
            if (replaces) {
                PosixFileAttributes before = Files.readAttributes(file, PosixFileAttributes.class);
                PosixFileAttributeView now = Files.getFileAttributeView(next, PosixFileAttributeView.class);
                now.setGroup(before.group());
                now.setOwner(before.owner());
                now.setPermissions(before.permissions());
            }
            return new StagedSecretFile(file, next);
        } catch (IOException e) {
            if (next != null) {
                Files.deleteIfExists(next);
            }
            throw new CtlException(
                    ExitCode.NOT_WRITABLE, "cannot write " + wanted + ": " + ErrorMessages.reason(e), null, e);
        }
    }

    public void putInPlace() throws IOException {
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        new LocalDisk().syncDirectory(file.getParent());
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(next);
    }
}
