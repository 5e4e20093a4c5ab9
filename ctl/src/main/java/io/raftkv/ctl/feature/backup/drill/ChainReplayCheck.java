package io.raftkv.ctl.feature.backup.drill;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.RestorePoint;
import io.raftkv.backup.RestorePointSearch;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.backup.SplicedChainException;
import io.raftkv.ctl.base.host.AgentBinaryLocator;
import io.raftkv.ctl.base.host.OfflineAgentRunner;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.StepProgressDisplay;
import io.raftkv.ctl.cli.WorkDirectoryOption;
import io.raftkv.ctl.service.backup.TemporaryRestoreDirectory;
import io.raftkv.ctl.service.backup.UnrestorableException;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.RepositoryVerifier;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.BackupChainResolver;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.disk.LocalDisk;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Replays backup chains to find an incremental backup that comes from another history than its parent. Every checksum
 * of such a chain is correct, but the replay does not reach the state hash that the backup recorded.
 *
 * <p>One replay compares the hashes of all archives that share a full backup, because later writes can hide a
 * difference. A side branch gets its own replay only if it differs from the longest chain.
 */
public final class ChainReplayCheck {
    private final Invocation invocation;
    private final Repository repository;
    private final RepositoryVerifier verifier;
    private final Optional<BackupKey> key;
    private final WorkDirectoryOption workDirectory;

    public ChainReplayCheck(
            Invocation invocation,
            Repository repository,
            RepositoryVerifier verifier,
            Optional<BackupKey> key,
            WorkDirectoryOption workDirectory) {
        this.invocation = invocation;
        this.repository = repository;
        this.verifier = verifier;
        this.key = key;
        this.workDirectory = workDirectory;
    }

    /**
     * Checks the entries' chains, and marks the first bad archive of each in the catalog.
     *
     * @return the IDs of the full backups whose chains could not be replayed; a warning gives the reason
     */
    public List<String> run(List<CatalogEntry> entries) throws IOException {
        BackupChainResolver chains = BackupChainResolver.of(entries);
        Map<String, List<BackupChain>> byFullBackup = entries.stream()
                .filter(entry -> entry.parent() != null)
                .flatMap(entry -> chains.chain(entry.id()).stream())
                .collect(Collectors.groupingBy(chain -> chain.first().id(), TreeMap::new, Collectors.toList()));
        List<String> notReplayed = new ArrayList<>();
        for (Map.Entry<String, List<BackupChain>> related : byFullBackup.entrySet()) {
            if (!check(related.getValue())) {
                notReplayed.add(related.getKey());
            }
        }
        return notReplayed;
    }

    /** Describes a backup that has {@link CatalogEntry#failedReplay}. */
    public static CtlException failure(Repository repository, CatalogEntry entry) {
        return new CtlException(
                ExitCode.DAMAGED,
                entry.id() + " and the backups that depend on it cannot be restored: "
                        + entry.verification().problem(),
                command("start a new chain: raftkvctl backup create --repo %s", repository.location()));
    }

    private boolean check(List<BackupChain> related) throws IOException {
        List<BackupChain> unchecked = new ArrayList<>(related);
        while (!unchecked.isEmpty()) {
            BackupChain longest = Collections.max(
                    unchecked,
                    Comparator.comparingLong(chain -> chain.end().last().index()));
            Optional<Map<Long, String>> hashes;
            try {
                hashes = tryReplay(longest, unchecked);
            } catch (SplicedChainException e) {
                CatalogEntry spliced =
                        repository.require(e.archive().getFileName().toString());
                verifier.recordFailedReplay(spliced, e.reason());
                unchecked.removeIf(chain -> chain.contains(spliced.id()));
                continue;
            }
            if (hashes.isEmpty()) {
                return false;
            }
            Predicate<CatalogEntry> differs =
                    entry -> !entry.stateHash().equals(hashes.get().get(entry.effectiveStateIndex()));
            Optional<CatalogEntry> bad =
                    longest.archives().stream().filter(differs).findFirst();
            if (bad.isPresent()) {
                verifier.recordFailedReplay(bad.get(), describe(bad.get()));
                unchecked.removeIf(chain -> chain.archives().contains(bad.get()));
            }
            unchecked.removeIf(chain -> chain.archives().stream().noneMatch(differs));
        }
        return true;
    }

    private static String describe(CatalogEntry bad) {
        return "replaying it does not produce the state that it recorded"
                + bad.parentId()
                        .map(parent -> ", so it is from another history than its parent " + parent)
                        .orElse("");
    }

    private Optional<Map<Long, String>> tryReplay(BackupChain chain, List<BackupChain> related) throws IOException {
        try {
            return Optional.of(replay(chain, related));
        } catch (CtlException e) {
            if (e.exitCode() == ExitCode.INTERRUPTED) {
                throw e;
            }
            warnNotReplayed(
                    chain,
                    e.getMessage() + e.remedy().map(remedy -> "; " + remedy).orElse(""));
        } catch (UnrestorableException e) {
            warnNotReplayed(
                    chain,
                    e.getMessage()
                            + command(
                                    "; test it with raftkvctl backup drill %s --repo %s",
                                    chain.end().id(), repository.location()));
        } catch (SplicedChainException e) {
            throw e; // the manifests already show the splice
        } catch (IOException e) {
            warnNotReplayed(chain, ErrorMessages.of(e));
        } finally {
            for (CatalogEntry entry : chain.archives()) {
                repository.release(entry);
            }
        }
        return Optional.empty();
    }

    private void warnNotReplayed(BackupChain chain, String reason) {
        invocation.warn("the chain of " + chain.first().id()
                + " was not replayed, so its archives were only checked separately: " + reason);
    }

    /** Returns the chain's state hash at each index for which a related archive records a hash. */
    private Map<Long, String> replay(BackupChain chain, List<BackupChain> related)
            throws IOException, UnrestorableException {
        Path binary = AgentBinaryLocator.find(invocation.environment());
        OfflineAgentRunner agent = new OfflineAgentRunner(invocation.hosts().thisMachine(), binary.toString(), false);
        List<String> options = related.stream()
                .flatMap(each -> each.archives().stream())
                .map(CatalogEntry::effectiveStateIndex)
                .distinct()
                .map(index -> "--also-at=" + index)
                .toList();
        try (TemporaryRestoreDirectory place = TemporaryRestoreDirectory.create(
                        workDirectory.choose(invocation),
                        leftover -> invocation
                                .output()
                                .warnUnlessQuiet("removed temporary files left by a killed command: " + leftover));
                StepProgressDisplay progress = new StepProgressDisplay(invocation.output())) {
            RestorePoint end = new RestorePointSearch(new LocalDisk(), key)
                    .find(
                            repository.files(chain),
                            RestoreTarget.LATEST,
                            place.interruptible(progress.step("read chain")));
            TemporaryRestoreDirectory.requireDiskSpace(place.path(), end.sizeBytes());
            place.unpack(end, key, progress.step("replay"));
            return ReplayedState.at(agent.exitWithParent(), place, end.last().index(), options)
                    .earlierHashes();
        }
    }
}
