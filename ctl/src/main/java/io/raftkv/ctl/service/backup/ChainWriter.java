package io.raftkv.ctl.service.backup;

import io.raftkv.backup.BackupKey;
import io.raftkv.backup.BackupKeyException;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.service.repository.IncomingBackup;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.RepositoryLock;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.StoredArchive;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Fetches archives, verifies them and publishes them in a repository, without listing its archives or catalog.
 *
 * @param lock held since the parent was selected or checked, so that the parent cannot have been deleted
 * @param key the result of {@link #requireKey}
 */
public record ChainWriter(
        Repository repository,
        RepositoryLock lock,
        Optional<BackupKey> key,
        BackupFetcher origin,
        Clock clock,
        Function<String, BackupProgressListener> progress) {

    /**
     * Returns the repository's key, or empty if it is not encrypted.
     *
     * @throws BackupKeyException if the required key is not available
     */
    public static Optional<BackupKey> requireKey(
            Repository repository, NamedRepository location, Optional<BackupKey> key) throws BackupKeyException {
        String needed = repository.marker().keyId();
        if (needed == null && location.isEncrypted()) {
            throw new BackupKeyException("the context file names a key for " + repository.location()
                    + ", but its archives are not encrypted: create an encrypted repository with raftkvctl"
                    + " repo init --encrypt, or remove key_file for " + location.name()
                    + " from the context file");
        }
        if (needed == null) {
            return Optional.empty();
        }
        if (key.isEmpty()) {
            throw new BackupKeyException(repository.location() + " is encrypted with key " + needed
                    + ", but no key was given; specify the key file with --key-file");
        }
        if (!key.get().id().equals(needed)) {
            throw new BackupKeyException(
                    repository.location() + " is encrypted with key " + needed + ", but the given key is " + key.get());
        }
        return key;
    }

    /**
     * Starts a chain with a full backup.
     *
     * @param reason why the previous chain could not be continued, if that is the case
     */
    public BackupChain start(Optional<String> reason) throws IOException {
        return startAs(clock.instant(), entry -> entry.withFullReason(reason.orElse(null)));
    }

    /** Starts a chain with a full backup of the given date, and lets the caller record its purpose in the catalog entry. */
    public BackupChain startAs(Instant date, UnaryOperator<CatalogEntry> purpose) throws IOException {
        return write(date, Optional.empty(), origin::prepare, entry -> new BackupChain(List.of(purpose.apply(entry))));
    }

    /**
     * Adds an incremental backup to a chain.
     *
     * @param mergeLevel present if continuous backup manages the archive
     * @throws ContinuationRefusedException if no node supplies the log after the chain's end, or the log is from
     *     another history
     */
    public BackupChain extend(BackupChain chain, Optional<Integer> mergeLevel) throws IOException {
        return write(
                clock.instant(),
                Optional.of(chain.end()),
                () -> origin.prepareIncremental(chain.end().continuation()),
                entry -> chain.plus(mergeLevel.map(entry::withMergeLevel).orElse(entry)));
    }

    private BackupChain write(
            Instant date,
            Optional<CatalogEntry> parent,
            VerifyingBackupWriter.ContentSource content,
            Function<CatalogEntry, BackupChain> toChain)
            throws IOException {
        try (IncomingBackup incoming = repository.begin(lock, date, key.isPresent(), parent.map(CatalogEntry::id))) {
            BackupResult result =
                    new VerifyingBackupWriter(new LocalDisk(), clock, key).run(content, incoming.file(), progress);
            if (parent.isPresent() && !result.verified().continues(parent.get().end())) {
                throw ContinuationRefusedException.forked();
            }
            StoredArchive stored = incoming.stored(
                    result.created().sizeBytes(), result.created().sha256(), key.map(BackupKey::id));
            BackupChain chain = toChain.apply(incoming.entryFor(result.verified(), stored, clock.instant()));
            incoming.publish(chain);
            return chain;
        }
    }
}
