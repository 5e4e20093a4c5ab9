package io.raftkv.ctl.feature.backup.manage;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupInvalidException;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.cli.BackupIdCompletions;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.KeyFileOption;
import io.raftkv.ctl.cli.RepositoryNameCompletions;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.cli.StepProgressDisplay;
import io.raftkv.ctl.feature.backup.options.MetricsDirOption;
import io.raftkv.ctl.service.repository.BranchTree;
import io.raftkv.ctl.service.repository.IncomingBackup;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.RepositoryLock;
import io.raftkv.ctl.service.repository.SuccessionFile;
import io.raftkv.ctl.service.repository.catalog.BackupChainResolver;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.StoredArchive;
import io.raftkv.ctl.service.repository.monitoring.BackupMetricKind;
import io.raftkv.ctl.service.repository.monitoring.BackupMetricsFile;
import io.raftkv.ctl.service.repository.monitoring.LastBackupRun;
import io.raftkv.disk.LocalDisk;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl backup copy}, which copies backup chains to another repository. */
@Command(
        name = "copy",
        description = {
            "Copy a backup and the backups that it depends on to another repository.",
            "Use this command to keep a copy at another site. Each copy is verified before it is added"
                    + " to the destination. Backups that already exist there are skipped, so you can resume an"
                    + " interrupted copy by running the command again.",
            "Encrypted backups stay encrypted. If the destination has a different key, they are re-encrypted,"
                    + " which requires both keys.",
            "If several clusters share the repository, the newest backup of each cluster is copied by default. A"
                    + " cluster ID in the context limits the copy to that cluster."
        },
        footer = {
            "raftkvctl backup copy --repo main --to offsite",
            "raftkvctl backup copy --all --repo main --to sftp://backup@store.example.com/srv/raftkv"
        })
public final class BackupCopyCommand extends CtlCommand {
    private static final int BUFFER_BYTES = 1 << 20;
    private static final int SELECTIONS_MAX = 10;

    @Parameters(
            arity = "0..1",
            paramLabel = "ID",
            completionCandidates = BackupIdCompletions.class,
            description = "A backup ID, or 'latest' (the default).")
    private String id = Repository.LATEST;

    @Option(names = "--all", description = "Copy every backup that is missing from the destination.")
    private boolean all;

    @Option(
            names = "--to",
            required = true,
            paramLabel = "REPO",
            completionCandidates = RepositoryNameCompletions.class,
            description = "Destination repository: a directory, a URL, or a name from the context file.")
    private String to;

    @Mixin
    private RepositoryOption repository = new RepositoryOption();

    @Mixin
    private KeyFileOption keyFile = new KeyFileOption();

    @Option(
            names = "--to-key-file",
            paramLabel = "FILE",
            description =
                    "The destination's key file, for re-encryption (default: its 'key_file' in the context file).")
    private Path toKeyFile;

    @Mixin
    private MetricsDirOption metrics = new MetricsDirOption();

    private record Copied(String from, String to, List<String> copied, List<String> present, long bytes) {}

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        copyTo(invocation, RepositoryOption.named(to, invocation.contextStore().repositories()));
        return ExitCode.OK;
    }

    /** Copies the newest backup with the default options. */
    public static void copyLatest(Invocation invocation, NamedRepository from, NamedRepository to) throws IOException {
        BackupCopyCommand command = new BackupCopyCommand();
        command.repository = RepositoryOption.of(from);
        command.copyTo(invocation, to);
    }

    private void copyTo(Invocation invocation, NamedRepository destinationLocation) throws IOException {
        long startedNanos = System.nanoTime();
        Repository destination = null;
        try {
            destination = RepositoryOption.open(invocation, destinationLocation);
            Set<String> clusters = copy(invocation, destinationLocation, destination);
            recordRun(invocation, destinationLocation, destination, clusters, Optional.empty(), startedNanos);
        } catch (IOException | RuntimeException e) {
            recordRun(invocation, destinationLocation, destination, Set.of(), Optional.of(e), startedNanos);
            throw e;
        }
    }

    /** Copies the selected backups and returns the IDs of their clusters. */
    private Set<String> copy(Invocation invocation, NamedRepository destinationLocation, Repository destination)
            throws IOException {
        NamedRepository sourceLocation = repository.location(invocation);
        Repository source = RepositoryOption.open(invocation, sourceLocation);
        requireDistinct(sourceLocation, source, destinationLocation, destination);
        String destinationKeyId = destination.marker().keyId();
        // Repositories that share a key also share its predecessors, so a copy between them needs no key.
        Optional<ReencryptingCopier> reencrypting = Optional.empty();
        if (toKeyFile != null || !Objects.equals(source.marker().keyId(), destinationKeyId)) {
            Optional<Path> file = Optional.ofNullable(toKeyFile).or(destinationLocation::keyFile);
            reencrypting = Optional.of(ReencryptingCopier.of(
                    source,
                    keyFile.key(invocation, sourceLocation.keyFile()),
                    destination,
                    file.isPresent() ? Optional.of(BackupKey.read(file.get())) : Optional.empty()));
        }
        Output output = invocation.output();
        List<CatalogEntry> copied = new ArrayList<>();
        List<CatalogEntry> present = new ArrayList<>();
        List<CatalogEntry> backupsToCopy = backupsToCopy(source, invocation.pinnedCluster());
        try (RepositoryLock addLock = destination.lockToAdd("backup copy", Optional.empty(), output::warnUnlessQuiet);
                StepProgressDisplay progress = new StepProgressDisplay(output)) {
            destination.renewMarker(output::warn);
            destination.cleanUpAbandoned(addLock);
            List<CatalogEntry> known = destination.availableEntries();
            Deque<CatalogEntry> pending = new ArrayDeque<>(backupsToCopy);
            int selections = 1;
            while (!pending.isEmpty()) {
                CatalogEntry entry = pending.remove();
                if (known.stream().anyMatch(entry::describesSameBackup)) {
                    present.add(entry);
                    continue;
                }
                try {
                    if (reencrypting.isPresent() && !Objects.equals(entry.keyId(), destinationKeyId)) {
                        keyFile.requireEncryptedEntry(sourceLocation, entry);
                        reencrypting.get().copy(entry, addLock, progress, output);
                    } else {
                        try (InputStream bytes = open(source, entry, output)) {
                            copy(bytes, entry, destination, addLock, progress);
                        }
                    }
                    source.release(entry);
                    copied.add(entry);
                } catch (NoSuchFileException e) {
                    if (entry.mergeLevel() == null || ++selections > SELECTIONS_MAX) {
                        throw e;
                    }
                    // Continuous backup has merged the archive since it was selected.
                    Set<String> done = new HashSet<>(ids(copied));
                    done.addAll(ids(present));
                    pending = new ArrayDeque<>(backupsToCopy(source, invocation.pinnedCluster()));
                    pending.removeIf(each -> done.contains(each.id()));
                }
            }
        }
        new SuccessionFile(destination).copyFrom(source);
        output.print(report(sourceLocation, destinationLocation, copied, present));
        return backupsToCopy.stream().map(CatalogEntry::clusterId).collect(Collectors.toSet());
    }

    /**
     * Opens an archive, blocking deletions only until it is open. An open file stays readable, so a copy that takes
     * hours does not block a scheduled prune.
     */
    private static InputStream open(Repository source, CatalogEntry entry, Output output) throws IOException {
        try (RepositoryLock ignored = source.lockShared("backup copy", output::warnUnlessQuiet)) {
            return Files.newInputStream(source.file(entry));
        }
    }

    /**
     * Records the outcome for the destination as a backup run would, because monitoring checks the last run, including
     * a failed one.
     */
    private void recordRun(
            Invocation invocation,
            NamedRepository destinationLocation,
            Repository destination,
            Set<String> clusters,
            Optional<Exception> failure,
            long startedNanos) {
        ExitCode code = failure.map(CtlException::exitCodeOf).orElse(ExitCode.OK);
        if (destination != null) {
            try {
                destination.record(new LastBackupRun(
                        System.currentTimeMillis(),
                        code.value(),
                        null,
                        failure.map(ErrorMessages::of).orElse(null)));
            } catch (IOException | RuntimeException e) {
                failure.ifPresent(problem -> problem.addSuppressed(e));
            }
        }
        metrics.write(invocation.output(), directory -> {
            BackupMetricsFile file = BackupMetricsFile.ofBackups(
                    new LocalDisk(),
                    directory,
                    invocation.context().name(),
                    RepositoryOption.owner(invocation, destinationLocation));
            if (failure.isPresent()) {
                file.recordFailure(BackupMetricKind.COPY, code.value());
                return;
            }
            List<CatalogEntry> entries = destination.catalog().entries().stream()
                    .filter(entry -> clusters.contains(entry.clusterId()))
                    .toList();
            file.recordBackup(BackupMetricKind.COPY, entries, (System.nanoTime() - startedNanos) / 1_000_000);
        });
    }

    private static void requireDistinct(
            NamedRepository sourceLocation,
            Repository source,
            NamedRepository destinationLocation,
            Repository destination) {
        if (source.marker().repositoryId().equals(destination.marker().repositoryId())) {
            throw CtlException.usage(
                    sourceLocation.name() + " and " + destinationLocation.name() + " are the same repository");
        }
    }

    /** Checks that the repositories are distinct and use the same key, because a scheduled copy is given no keys. */
    public static void requireSameKey(
            NamedRepository sourceLocation,
            Repository source,
            NamedRepository destinationLocation,
            Repository destination) {
        requireDistinct(sourceLocation, source, destinationLocation, destination);
        if (!Objects.equals(source.marker().keyId(), destination.marker().keyId())) {
            throw new CtlException(
                    ExitCode.KEY_NEEDED,
                    sourceLocation.name() + " and " + destinationLocation.name()
                            + " are not encrypted with the same key",
                    source.marker().keyId() == null
                            ? "create the destination repository without --encrypt"
                            : "create the destination repository with the same key: raftkvctl repo init"
                                    + " DIR --encrypt --key-file FILE");
        }
    }

    /**
     * Returns the backups to copy, oldest first, so that each parent is copied before the backups that depend on it.
     */
    private List<CatalogEntry> backupsToCopy(Repository source, Optional<String> cluster) throws IOException {
        List<CatalogEntry> entries = source.availableEntries().stream()
                .filter(entry -> cluster.isEmpty() || cluster.get().equals(entry.clusterId()))
                .toList();
        if (all) {
            return entries;
        }
        BranchTree tree = BranchTree.read(source);
        BackupChainResolver chains = BackupChainResolver.of(source.availableEntries());
        // At a fork, every candidate is copied, because this machine may not know which one is in production.
        List<CatalogEntry> backupsToCopy = id.equals(Repository.LATEST)
                ? entries.stream()
                        .map(CatalogEntry::clusterId)
                        .distinct()
                        .sorted()
                        .flatMap(clusterId -> tree.candidates(clusterId).stream())
                        .flatMap(history -> BackupChainResolver.of(entries, history).newestUsable().stream())
                        .flatMap(chain -> chains.sinceRegularFullBackup(chain).stream())
                        .distinct()
                        .toList()
                : chains.chain(source.require(id).id())
                        .map(chains::sinceRegularFullBackup)
                        .orElse(List.of());
        if (backupsToCopy.isEmpty()) {
            throw CtlException.notFound(
                    source.location() + " has no matching backup that can be restored",
                    command("raftkvctl repo check --repo %s", source.location()));
        }
        return backupsToCopy;
    }

    private static void copy(
            InputStream bytes,
            CatalogEntry entry,
            Repository destination,
            RepositoryLock lock,
            StepProgressDisplay progress)
            throws IOException {
        try (IncomingBackup incoming = destination.beginCopy(lock, entry)) {
            Path target = incoming.file();
            try (FileChannel out = FileChannel.open(
                    target,
                    Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
                BackupProgressListener done = progress.step("copy " + entry.id());
                long copied = 0;
                byte[] buffer = new byte[BUFFER_BYTES];
                for (int count = bytes.read(buffer); count >= 0; count = bytes.read(buffer)) {
                    ByteBuffer chunk = ByteBuffer.wrap(buffer, 0, count);
                    while (chunk.hasRemaining()) {
                        out.write(chunk);
                    }
                    copied += count;
                    done.progress(copied, entry.sizeBytes());
                }
                out.force(true);
            }
            BackupProgressListener read = progress.step("verify " + entry.id());
            StoredArchive copy = StoredArchive.read(
                    target,
                    entry.archive(),
                    Optional.ofNullable(entry.keyId()),
                    count -> read.progress(count, entry.sizeBytes()));
            if (!copy.sha256().equals(entry.sha256())) {
                throw new BackupInvalidException(
                        Path.of(entry.archive()),
                        "the copy does not match the checksum in the catalog: the source or destination"
                                + " disk is failing");
            }
            incoming.publishCopy(entry, Instant.now());
        }
    }

    private static CommandReport report(
            NamedRepository sourceLocation,
            NamedRepository destinationLocation,
            List<CatalogEntry> copied,
            List<CatalogEntry> present) {
        long bytes = copied.stream().mapToLong(CatalogEntry::sizeBytes).sum();
        CommandReport report = CommandReport.of(
                "BackupsCopied",
                new Copied(sourceLocation.name(), destinationLocation.name(), ids(copied), ids(present), bytes));
        copied.forEach(entry -> report.line(
                        Cell.of("✓ ", TextStyle.GOOD),
                        entry.id(),
                        " copied to ",
                        destinationLocation.name(),
                        " and verified")
                .name(entry.id()));
        if (!present.isEmpty()) {
            report.line(destinationLocation.name() + " already had " + String.join(", ", ids(present)));
        }
        return report;
    }

    private static List<String> ids(List<CatalogEntry> entries) {
        return entries.stream().map(CatalogEntry::id).toList();
    }
}
