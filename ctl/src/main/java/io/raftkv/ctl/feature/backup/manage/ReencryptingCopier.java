package io.raftkv.ctl.feature.backup.manage;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupContent;
import io.raftkv.backup.BackupInvalidException;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.BackupVerifier;
import io.raftkv.backup.BackupWriter;
import io.raftkv.backup.DecryptingInputStream;
import io.raftkv.backup.VerifiedBackup;
import io.raftkv.backup.WrittenArchive;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.cli.StepProgressDisplay;
import io.raftkv.ctl.service.repository.IncomingBackup;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.RepositoryLock;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Copies archives to a repository that has a different key. The archive is re-encrypted as a stream.
 *
 * @param sourceKey empty if the source repository is not encrypted
 */
record ReencryptingCopier(
        Repository source, Optional<BackupKey> sourceKey, Repository destination, BackupKey destinationKey) {

    /**
     * Checks the keys and creates a copier.
     *
     * @throws CtlException if a key is missing, or if the copies would be unencrypted or use a replaced key
     */
    static ReencryptingCopier of(
            Repository source,
            Optional<BackupKey> sourceKey,
            Repository destination,
            Optional<BackupKey> destinationKey) {
        String required = destination.marker().keyId();
        if (required == null) {
            throw new CtlException(
                    ExitCode.KEY_NEEDED,
                    destination.location() + " is not encrypted, so the copies would be readable without a key",
                    "copy to an encrypted repository: raftkvctl repo init DIR --encrypt --key-file FILE");
        }
        String rotate = command("raftkvctl repo key rotate --repo %s --key-file FILE", destination.location());
        if (Stream.concat(sourceKey.stream(), destinationKey.stream())
                .anyMatch(
                        key -> !key.id().equals(required) && key.find(required).isPresent())) {
            throw new CtlException(
                    ExitCode.KEY_NEEDED,
                    destination.location() + " still uses key " + required + ", which has been replaced",
                    rotate);
        }
        if (source.marker().keyId() != null && sourceKey.isEmpty()) {
            throw new CtlException(
                    ExitCode.KEY_NEEDED,
                    "the repositories have different keys, but no key was given for " + source.location(),
                    "--key-file FILE; or, if the source's key was rotated: " + rotate);
        }
        BackupKey key = destinationKey
                .or(() -> sourceKey)
                .filter(given -> given.id().equals(required))
                .orElseThrow(() -> new CtlException(
                        ExitCode.KEY_NEEDED,
                        destination.location() + " requires key " + required,
                        "--to-key-file FILE"));
        return new ReencryptingCopier(source, sourceKey, destination, key);
    }

    /** Copies one archive, and verifies its contents with the destination's key before adding it to the catalog. */
    void copy(CatalogEntry entry, RepositoryLock lock, StepProgressDisplay progress, Output output) throws IOException {
        Optional<BackupKey> key = Optional.of(destinationKey);
        try (InputStream plaintext = open(entry, output);
                IncomingBackup incoming = destination.beginEncryptedCopy(lock, entry)) {
            Path target = incoming.file();
            WrittenArchive written = new BackupWriter(new LocalDisk(), Clock.systemUTC(), key)
                    .writeFile(
                            new StreamContent(plaintext, entry.sizeBytes()),
                            target,
                            progress.step("re-encrypt " + entry.id()));
            VerifiedBackup verified =
                    new BackupVerifier(new LocalDisk(), key).verify(target, progress.step("verify " + entry.id()));
            if (!verified.clusterId().toString().equals(entry.clusterId())
                    || verified.epoch() != entry.epoch()
                    || !verified.last().equals(entry.last())) {
                throw new BackupInvalidException(Path.of(entry.archive()), "it does not match its catalog entry");
            }
            CatalogEntry copy = incoming.entryFor(
                            verified,
                            incoming.stored(written.sizeBytes(), written.sha256(), key.map(BackupKey::id)),
                            Instant.now())
                    .withPurposeOf(entry);
            incoming.publish(copy);
        }
    }

    private InputStream open(CatalogEntry entry, Output output) throws IOException {
        try (RepositoryLock ignored = source.lockShared("backup copy", output::warnUnlessQuiet)) {
            Path archive = source.file(entry);
            if (source.marker().keyId() != null) {
                BackupVerifier.requireEncrypted(archive); // encrypting a planted archive would make it appear authentic
            }
            return DecryptingInputStream.openPlaintext(archive, sourceKey);
        }
    }

    private record StreamContent(InputStream input, long sizeBytes) implements BackupContent {
        private static final int BUFFER_BYTES = 256 << 10;

        @Override
        public void writeTo(OutputStream target, BackupProgressListener progress) throws IOException {
            byte[] buffer = new byte[BUFFER_BYTES];
            long copied = 0;
            for (int count = input.read(buffer); count >= 0; count = input.read(buffer)) {
                target.write(buffer, 0, count);
                copied += count;
                progress.progress(copied, sizeBytes);
            }
        }
    }
}
