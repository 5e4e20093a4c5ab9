package io.raftkv.ctl.base.context;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.disk.OutputFile;
import io.raftkv.disk.OutputMode;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Writes a secret to a file in two phases. The secret is synced to disk before it is sent to the cluster, and replaces
 * the existing file only after the cluster accepts it. Neither a full disk nor a rejection can therefore leave the user
 * without a valid token.
 */
public final class StagedSecretFile implements AutoCloseable {
    private final OutputFile file;

    private StagedSecretFile(OutputFile file) {
        this.file = file;
    }

    /**
     * Stages the secret in a file that only its owner can read. If the target exists, its owner and mode are kept,
     * because an application reads it. A pipe receives the secret at the commit.
     */
    public static StagedSecretFile prepare(Path target, String secret) throws IOException {
        if (Files.isDirectory(target)) {
            throw CtlException.usage(target + " is not a file", "specify a file for the secret");
        }
        OutputFile file = null;
        try {
            file = OutputFile.open(target, OutputMode.PRIVATE_IF_NEW);
            if (file.changesOwner()) {
                throw new IOException("this user cannot keep its owner and group");
            }
            file.stream().write((secret + "\n").getBytes(StandardCharsets.US_ASCII));
            file.sync();
            return new StagedSecretFile(file);
        } catch (IOException e) {
            if (file != null) {
                file.close();
            }
            throw new CtlException(
                    ExitCode.NOT_WRITABLE, "cannot write " + target + ": " + ErrorMessages.reason(e), null, e);
        }
    }

    /** Writes a secret that the cluster does not have to accept first. */
    public static void write(Path target, String secret) throws IOException {
        try (StagedSecretFile staged = prepare(target, secret.strip())) {
            staged.commit();
        }
    }

    public void commit() throws IOException {
        file.commit();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
