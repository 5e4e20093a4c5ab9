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
 * Writes a secret to a file in two phases. The secret is synced to disk before it is sent to the cluster, and replaces
 * the existing file only after the cluster accepts it. Neither a full disk nor a rejection can therefore leave the user
 * without a valid token.
 */
public final class StagedSecretFile implements AutoCloseable {
    private final Path file;
    private final Path stagedFile;

    private StagedSecretFile(Path file, Path stagedFile) {
        this.file = file;
        this.stagedFile = stagedFile;
    }

    /**
     * Stages the secret in a file that only its owner can read. If the target exists, its owner and mode are kept,
     * because an application reads it.
     */
    public static StagedSecretFile prepare(Path target, String secret) throws IOException {
        boolean replaces = Files.exists(target);
        if (replaces && !Files.isRegularFile(target)) {
            throw new CtlException(ExitCode.USAGE, target + " is not a file", "specify a file for the secret");
        }
        Path file = replaces ? target.toRealPath() : target.toAbsolutePath();
        Path stagedFile = null;
        try {
            stagedFile = Files.createTempFile(file.getParent(), "." + file.getFileName(), ".new");
            Files.write(stagedFile, (secret + "\n").getBytes(StandardCharsets.US_ASCII), StandardOpenOption.SYNC);
            if (replaces) {
                PosixFileAttributes before = Files.readAttributes(file, PosixFileAttributes.class);
                PosixFileAttributeView view = Files.getFileAttributeView(stagedFile, PosixFileAttributeView.class);
                view.setGroup(before.group());
                view.setOwner(before.owner());
                view.setPermissions(before.permissions());
            }
            return new StagedSecretFile(file, stagedFile);
        } catch (IOException e) {
            if (stagedFile != null) {
                Files.deleteIfExists(stagedFile);
            }
            throw new CtlException(
                    ExitCode.NOT_WRITABLE, "cannot write " + target + ": " + ErrorMessages.reason(e), null, e);
        }
    }

    public void commit() throws IOException {
        Files.move(stagedFile, file, StandardCopyOption.ATOMIC_MOVE);
        new LocalDisk().syncDirectory(file.getParent());
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(stagedFile);
    }
}
