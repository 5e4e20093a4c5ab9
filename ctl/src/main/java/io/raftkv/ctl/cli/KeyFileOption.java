package io.raftkv.ctl.cli;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.BackupKeyException;
import io.raftkv.backup.BackupVerifier;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.context.TildeExpander;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.repository.CatalogEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The key of encrypted archives. There is no option for the key itself. */
public final class KeyFileOption {
    private static final String VARIABLE = "RAFTKVCTL_KEY_FILE";

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description = "Encryption key file for the archives (also: RAFTKVCTL_KEY_FILE, or the repository's"
                    + " 'key_file' in the context file).")
    private Path keyFile;

    /** @param configured of the repository in the context file */
    public Optional<Path> file(Invocation invocation, Optional<Path> configured) {
        String variable = invocation.environment().getOrDefault(VARIABLE, "");
        return Optional.ofNullable(keyFile)
                .or(() -> variable.isBlank() ? configured : Optional.of(TildeExpander.of(variable)))
                .map(file -> file.toAbsolutePath().normalize());
    }

    /**
     * If a key is given for archives, they must be encrypted: somebody who can write to their directory could put other
     * archives there, but could not encrypt them. A key from the environment variable is used if needed, and demands
     * nothing.
     *
     * @param configured of the repository in the context file
     * @throws BackupKeyException if one of them is not encrypted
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
     * The same check for a catalogued backup: whoever can write to its repository can also forge its entry.
     *
     * @throws CtlException if a key is named for a backup that was catalogued as one without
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

    /** @throws BackupKeyException if the file is no key, or open to others */
    public Optional<BackupKey> key(Invocation invocation, Optional<Path> configured) throws IOException {
        Optional<Path> file = file(invocation, configured);
        return file.isPresent() ? Optional.of(BackupKey.read(file.get())) : Optional.empty();
    }
}
