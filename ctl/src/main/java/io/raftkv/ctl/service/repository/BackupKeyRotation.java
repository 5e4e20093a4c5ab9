package io.raftkv.ctl.service.repository;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupKey;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.context.StagedSecretFile;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Rotates the encryption key of the repositories that share it. The key files keep their paths and their previous keys,
 * so schedules continue to work and older backups remain restorable. The key files are synced to disk before any
 * repository requires the new key.
 */
public final class BackupKeyRotation {
    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration LOCK_RETRY_INTERVAL = Duration.ofMillis(300);

    private final List<Member> members;

    private record Member(NamedRepository location, Repository repository, BackupKey key) {}

    private BackupKeyRotation(List<Member> members) {
        this.members = members;
    }

    /**
     * Prepares the rotation of an encrypted repository's key, without changing anything.
     *
     * @param known the named repositories, which are included if they share the key
     */
    public static BackupKeyRotation of(NamedRepository location, List<NamedRepository> known, RepositoryOpener opener)
            throws IOException {
        Member first = open(location, opener);
        List<Member> members = new ArrayList<>(List.of(first));
        for (NamedRepository other : known) {
            if (members.stream()
                            .noneMatch(member -> member.location
                                    .address()
                                    .key()
                                    .equals(other.address().key()))
                    && sharesKey(other, first.key)) {
                members.add(open(other, opener));
            }
        }
        return new BackupKeyRotation(members);
    }

    private static Member open(NamedRepository location, RepositoryOpener opener) throws IOException {
        Repository repository = opener.open(location);
        Path file = location.keyFile()
                .orElseThrow(() -> new CtlException(
                        ExitCode.KEY_NEEDED,
                        "no key file is configured for " + location.name(),
                        "raftkvctl kit import FILE, or set the repository's key_file in the context file"));
        BackupKey key = BackupKey.read(file);
        if (key.find(repository.marker().keyId()).isEmpty()) {
            throw new CtlException(
                    ExitCode.KEY_NEEDED,
                    file + " does not contain the key of " + location.name(),
                    "if another administrator has rotated the key, import the new recovery kit:"
                            + " raftkvctl kit import FILE");
        }
        if (!Files.isWritable(file.toRealPath().getParent())) {
            throw new CtlException(
                    ExitCode.NOT_WRITABLE,
                    "cannot replace " + file + ": its directory is not writable",
                    "run the same command with sudo --preserve-env=HOME");
        }
        return new Member(location, repository, key);
    }

    private static boolean sharesKey(NamedRepository other, BackupKey key) throws IOException {
        if (other.keyFile().filter(Files::isReadable).isEmpty()) {
            return false;
        }
        BackupKey otherKey = BackupKey.read(other.keyFile().get());
        return key.find(otherKey.id()).isPresent() || otherKey.find(key.id()).isPresent();
    }

    public List<String> repositories() {
        return members.stream().map(member -> member.location.name()).toList();
    }

    public List<Path> keyFiles() {
        return members.stream()
                .map(member -> member.location.keyFile().orElseThrow())
                .distinct()
                .toList();
    }

    /** Returns the IDs of the keys in use. There are several if a rotation has not reached every repository. */
    public Set<String> keyIds() {
        return members.stream()
                .flatMap(member ->
                        Stream.of(member.key.id(), member.repository.marker().keyId()))
                .collect(Collectors.toSet());
    }

    /** Returns the line for a plan. */
    public String description() {
        return "rotate the backup key of " + String.join(", ", repositories()) + " in "
                + keyFiles().stream().map(Path::toString).collect(Collectors.joining(", "));
    }

    /**
     * Finishes an incomplete rotation, or else switches to a new key.
     *
     * @param compromised the IDs of keys that an incomplete rotation must not switch to
     * @return the new key's ID
     */
    public String execute(Set<String> compromised, Consumer<String> warnings) throws IOException {
        Set<String> inUse = keyIds();
        BackupKey next = members.stream()
                .map(Member::key)
                .filter(key -> inUse.size() > 1 && !compromised.contains(key.id()))
                .filter(key -> inUse.stream().allMatch(id -> key.find(id).isPresent()))
                .findFirst()
                .orElseGet(BackupKey::generate);
        switchTo(next, List.of(), warnings);
        return next.id();
    }

    /** Locks one more repository in each recursion, so that nothing changes while a backup is using the old key. */
    private void switchTo(BackupKey next, List<RepositoryLock> held, Consumer<String> warnings) throws IOException {
        if (held.size() < members.size()) {
            try (RepositoryLock lock = lock(members.get(held.size()).repository, warnings)) {
                switchTo(next, Stream.concat(held.stream(), Stream.of(lock)).toList(), warnings);
            }
            return;
        }
        for (Member member : members) {
            if (!RepositoryMarker.read(member.repository.storage()).equals(member.repository.marker())) {
                throw new CtlException(
                        ExitCode.LOCKED,
                        "another process has changed " + member.location.name(),
                        "run the command again");
            }
        }
        for (Path file : keyFiles()) {
            StagedSecretFile.write(file, next.replacing(BackupKey.read(file)).toFileFormat());
        }
        for (int i = 0; i < members.size(); i++) {
            members.get(i).repository.changeKey(held.get(i), next.id());
        }
    }

    /** Waits briefly for the lock, because frequent incremental backups hold it much of the time. */
    private static RepositoryLock lock(Repository repository, Consumer<String> warnings) throws IOException {
        long deadline = System.nanoTime() + LOCK_TIMEOUT.toNanos();
        while (true) {
            try {
                return repository.lockExclusive("repo key rotate", warnings);
            } catch (CtlException e) {
                if (e.exitCode() != ExitCode.LOCKED || System.nanoTime() - deadline > 0) {
                    throw e;
                }
                LockSupport.parkNanos(LOCK_RETRY_INTERVAL.toNanos());
            }
        }
    }
}
