package io.raftkv.ctl.cli;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.BackupKeyException;
import io.raftkv.backup.BackupVerifier;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.context.TildeExpander;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.disk.UserPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/**
 * The {@code --key-file} option, which locates the archives' encryption key. The key itself cannot be passed as an
 * option.
 */
public final class KeyFileOption {
    private static final String VARIABLE = "RAFTKVCTL_KEY_FILE";

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description = "Encryption key file for the archives (also: RAFTKVCTL_KEY_FILE, or the repository's"
                    + " 'key_file' in the context file).")
    private Path keyFile;

    /**
     * Returns the key file from the option, the environment or the context file, in that order.
     *
     * @param configured the repository's key file in the context file
     */
    public Optional<Path> file(Invocation invocation, Optional<Path> configured) {
        String variable = invocation.environment().getOrDefault(VARIABLE, "");
        return Optional.ofNullable(keyFile)
                .or(() -> variable.isBlank() ? configured : Optional.of(TildeExpander.of(variable)))
                .map(file -> UserPath.forReading(file).toAbsolutePath().normalize());
    }

    /**
     * Checks that the archives are encrypted if a key was specified. An attacker with write access to the directory
     * could substitute archives, but could not encrypt them. A key from the environment variable is used when needed,
     * but does not trigger this check.
     *
     * @param configured the repository's key file in the context file
     * @throws BackupKeyException if an archive is not encrypted
     */
    public void requireEncrypted(Optional<Path> configured, List<Path> archives) throws IOException {
        if (keyFile == null && configured.isEmpty()) {
            return;
        }
        for (Path archive : archives) {
            if (Files.isRegularFile(archive) && BackupVerifier.keyIdOf(archive).isEmpty()) {
                throw new BackupKeyException("backup " + archive
                        + " is not encrypted, but a key was given for it. If the other backups there are"
                        + " encrypted, this archive has been replaced. Otherwise omit --key-file, or"
                        + " remove the repository's key_file from the context file");
            }
        }
    }

    /**
     * Applies the same check to a catalog entry, because anyone who can write to the repository can also forge an
     * entry.
     *
     * @throws CtlException if a key was specified but the entry is marked as unencrypted
     */
    public void requireEncryptedEntry(NamedRepository location, CatalogEntry entry) {
        if (entry.keyId() == null && (keyFile != null || location.isEncrypted())) {
            throw new CtlException(
                    ExitCode.KEY_NEEDED,
                    entry.id() + " is not encrypted, but a key was given for it",
                    "if all backups here should be encrypted, this archive was added by someone else."
                            + " Otherwise omit --key-file, or remove key_file for " + location.name()
                            + " from the context file");
        }
    }

    /**
     * Reads the key, if a key file is configured.
     *
     * @throws BackupKeyException if the file contains no valid key or is accessible to other users
     */
    public Optional<BackupKey> key(Invocation invocation, Optional<Path> configured) throws IOException {
        Optional<Path> file = file(invocation, configured);
        return file.isPresent() ? Optional.of(BackupKey.read(file.get())) : Optional.empty();
    }
}
