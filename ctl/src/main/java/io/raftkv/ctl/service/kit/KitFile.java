package io.raftkv.ctl.service.kit;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.backup.BackupInvalidException;
import io.raftkv.backup.BackupKeyException;
import io.raftkv.backup.KitEncryption;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.disk.OutputFile;
import io.raftkv.disk.OutputMode;
import io.raftkv.disk.TextFileReader;
import io.raftkv.disk.UserPath;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/** The encrypted file that holds a {@link RecoveryKit}. */
public record KitFile(Path path) {
    /**
     * Decrypts and validates the whole kit.
     *
     * @param passphrase called only if the file is readable
     */
    public RecoveryKit read(Supplier<char[]> passphrase) throws IOException {
        byte[] stored = TextFileReader.bytes(path);
        try {
            return Json.mapper().readValue(KitEncryption.decrypt(path, stored, passphrase.get()), RecoveryKit.class);
        } catch (BackupKeyException e) {
            throw new CtlException(
                    ExitCode.KEY_NEEDED, e.getMessage(), "use the passphrase that this kit was created with", e);
        } catch (BackupInvalidException e) {
            throw unusable(e.reason());
        } catch (JsonProcessingException mayQuoteSecrets) {
            throw unusable("its content is invalid");
        }
    }

    private CtlException unusable(String reason) {
        return new CtlException(
                ExitCode.DAMAGED,
                "cannot use " + path + ": " + reason,
                "use another copy of the kit; to recover without a kit: raftkvctl runbook show total-loss");
    }

    /** Writes the kit atomically. An existing file is replaced only if it is a kit. */
    public void write(RecoveryKit kit, char[] passphrase) throws IOException {
        if (Files.exists(path) && !(Files.isRegularFile(path) && KitEncryption.isKit(path))) {
            throw CtlException.refused(path + " exists and is not a recovery kit", "choose another file name");
        }
        byte[] stored = KitEncryption.encrypt(Json.bytes(kit), passphrase);
        if (stored.length > TextFileReader.SMALL_BYTES_MAX) {
            throw CtlException.refused(
                    "the kit would exceed " + HumanSize.format(TextFileReader.SMALL_BYTES_MAX),
                    "move unrelated files out of the CA directory");
        }
        UserPath.requireReplaceable(path, "the kit's location is recorded");
        try {
            OutputFile.write(path, OutputMode.PRIVATE_IF_NEW, stored);
        } catch (IOException e) {
            throw new CtlException(
                    ExitCode.NOT_WRITABLE, "cannot write " + path + ": " + ErrorMessages.reason(e), null, e);
        }
    }
}
