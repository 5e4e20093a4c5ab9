package io.raftkv.ctl.feature.kv.history;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupKey;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.KeyFileOption;
import io.raftkv.ctl.cli.LiveHistory;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.service.repository.BranchTree;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.catalog.BackupHistory;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The backups of a cluster's current history.
 *
 * @param all all catalog entries, including those whose archive is missing
 * @param present the entries whose archive has the expected size
 * @param configured the repository's key file from the context file
 */
record ClusterArchives(
        Repository repository,
        List<CatalogEntry> all,
        List<CatalogEntry> present,
        KeyFileOption option,
        Optional<Path> configured,
        Optional<BackupKey> key) {

    static Optional<ClusterArchives> find(
            Invocation invocation, RepositoryOption option, KeyFileOption keyFile, Optional<String> known)
            throws IOException {
        Optional<NamedRepository> location = location(invocation, option);
        if (location.isEmpty()) {
            return Optional.empty();
        }
        Repository repository = RepositoryOption.open(invocation, location.get());
        List<CatalogEntry> all = repository.catalog().entries();
        List<String> clusters =
                all.stream().map(CatalogEntry::clusterId).distinct().toList();
        if (known.isEmpty() && clusters.size() > 1) {
            throw CtlException.usage(
                    repository.location() + " has backups of " + clusters.size()
                            + " clusters, and no node is reachable to identify this cluster",
                    command(
                            "set the cluster ID in a context: raftkvctl context add NAME --cluster-id %s --endpoints URL",
                            clusters.get(0)));
        }
        String cluster = known.or(() -> clusters.stream().findFirst()).orElse("");
        if (!clusters.isEmpty() && !clusters.contains(cluster)) {
            throw new CtlException(
                    ExitCode.NOT_COVERED,
                    repository.location() + " only has backups of other clusters",
                    "name this cluster's repository with --repo");
        }
        BranchTree tree = BranchTree.read(repository);
        BackupHistory history =
                tree.protecting(cluster, LiveHistory.find(invocation)).withOneBranchPerEpoch();
        if (!history.branches().containsAll(tree.branches(cluster))) {
            invocation
                    .output()
                    .warnUnlessQuiet("backups that are not known to be from the current branch are not read: "
                            + command("raftkvctl backup branch list --repo %s", repository.location()));
        }
        Optional<Path> configured = location.get().keyFile();
        Optional<Path> file = keyFile.file(invocation, configured);
        return Optional.of(new ClusterArchives(
                repository,
                of(history, all),
                of(history, repository.availableEntries()),
                keyFile,
                configured,
                file.isEmpty() ? Optional.empty() : Optional.of(BackupKey.read(file.get()))));
    }

    private static List<CatalogEntry> of(BackupHistory history, List<CatalogEntry> entries) {
        return entries.stream().filter(history::contains).toList();
    }

    /** Returns the repository, or empty if none is configured, in which case only the nodes' logs are used. */
    private static Optional<NamedRepository> location(Invocation invocation, RepositoryOption option) {
        try {
            return Optional.of(option.location(invocation));
        } catch (CtlException e) {
            boolean none = e.exitCode() == ExitCode.USAGE
                    && invocation.contextStore().repositories().isEmpty();
            if (none) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Returns an archive as a local file. */
    Path file(CatalogEntry entry) throws IOException {
        Path file = repository.file(entry);
        option.requireEncrypted(configured, List.of(file));
        return file;
    }
}
