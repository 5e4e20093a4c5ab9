package io.raftkv.ctl.service.kit;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.disk.LocalDisk;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** A local file that only its owner can read. */
public record PrivateFile(Path path) {
    /** Replaces the file atomically, and fsyncs the file and its directory. */
    public void write(byte[] content) throws IOException {
        Path target = Files.exists(path) ? path.toRealPath() : path.toAbsolutePath();
        Path staged = null;
        try {
            staged = Files.createTempFile(target.getParent(), "." + target.getFileName(), ".new");
            Files.write(staged, content, StandardOpenOption.SYNC);
            Files.move(staged, target, StandardCopyOption.ATOMIC_MOVE);
            new LocalDisk().syncDirectory(target.getParent());
        } catch (IOException e) {
            if (staged != null) {
                Files.deleteIfExists(staged);
            }
            throw new CtlException(
                    ExitCode.NOT_WRITABLE, "cannot write " + path + ": " + ErrorMessages.reason(e), null, e);
        }
    }
}
