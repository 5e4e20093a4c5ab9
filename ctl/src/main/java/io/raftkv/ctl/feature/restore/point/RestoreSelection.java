package io.raftkv.ctl.feature.restore.point;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.BackupManifest;
import io.raftkv.backup.BackupVerifier;
import io.raftkv.backup.RestorePoint;
import io.raftkv.backup.RestorePointSearch;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.LiveHistory;
import io.raftkv.ctl.cli.OperationProgressPrinter;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.cli.StepProgressDisplay;
import io.raftkv.ctl.service.repository.BackupSelector;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.BackupChainResolver;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.ChainSelection;
import io.raftkv.ctl.service.repository.catalog.CheaperBase;
import io.raftkv.disk.LocalDisk;
import io.raftkv.snapshot.SnapshotMember;
import io.raftkv.util.ErrorMessages;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The archives that a restore reads.
 *
 * @param archives a full backup followed by its incremental backups; a remote repository's files exist only after they
 *     are fetched
 * @param target the point to restore
 * @param keyFile the key file for encrypted archives
 * @param repository the source repository, if one was used
 * @param address that repository as a {@code --repo} argument
 * @param chain the archives' catalog entries
 * @param notes explanations of choices that had alternatives
 * @param verified the archives' contents, if the selection had to read them
 */
public record RestoreSelection(
        List<Path> archives,
        RestoreTarget target,
        Optional<Path> keyFile,
        Optional<Repository> repository,
        Optional<String> address,
        Optional<BackupChain> chain,
        List<String> notes,
        Optional<RestorePoint> verified) {

    /**
     * Selects the archives.
     *
     * @param liveClusterId the target cluster's ID, if it responds; its backups are preferred
     */
    public static RestoreSelection of(
            Invocation invocation, RestorePointOptions options, Optional<String> liveClusterId) throws IOException {
        if (options.isUnspecified()) {
            throw CtlException.usage(
                    "no backup or restore point was specified",
                    "specify a backup, latest, or a file; or a point in time: --to-time \"2h ago\"");
        }
        Optional<RestoreTarget> target = options.target();
        List<Path> files = options.files();
        if (!files.isEmpty()) {
            requireExisting(files);
            Optional<Path> configured = RepositoryOption.keyFileFor(invocation, files.get(0));
            options.keyFile().requireEncrypted(configured, files);
            return new RestoreSelection(
                    files,
                    target.orElse(RestoreTarget.LATEST),
                    options.keyFile().file(invocation, configured),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    requestedTimeNote(target),
                    Optional.empty());
        }
        NamedRepository location = options.repository().location(invocation);
        Repository repository = RepositoryOption.open(invocation, location);
        List<String> notes = new ArrayList<>(requestedTimeNote(target));
        Optional<HistoryPoint> live = liveClusterId.flatMap(responding -> LiveHistory.find(invocation));
        BackupSelector selector = BackupSelector.of(repository, live);
        BackupChain chain =
                chain(repository, selector, options.id(), target, liveClusterId, invocation.pinnedCluster(), notes);
        chain.verificationWarning().ifPresent(notes::add);
        notes.addAll(selector.notesOnOtherBranches(chain.end()));
        List<Path> archives = new ArrayList<>();
        for (CatalogEntry entry : chain.archives()) {
            archives.add(repository.localPath(entry));
            if (repository.directory().isEmpty()) {
                options.keyFile().requireEncryptedEntry(location, entry);
            }
        }
        options.keyFile().requireEncrypted(location.keyFile(), archives);
        RestoreSelection own = new RestoreSelection(
                archives,
                target.orElse(RestoreTarget.LATEST),
                options.keyFile().file(invocation, location.keyFile()),
                Optional.of(repository),
                Optional.of(location.address().text()),
                Optional.of(chain),
                notes,
                Optional.empty());
        return CheaperBase.find(chain, own.target(), selector.available())
                .map(base -> own.from(base, invocation))
                .orElse(own);
    }

    /** Switches to another full backup once the resulting chain is verified, so that a faulty shortcut prevents no restore. */
    private RestoreSelection from(CheaperBase base, Invocation invocation) {
        BackupChain shorter = new BackupChain(base.archives());
        try (StepProgressDisplay progress = new StepProgressDisplay(invocation.output())) {
            List<Path> files = repository.orElseThrow().files(shorter);
            requireEncryptedAsCataloged(shorter);
            Optional<BackupKey> key = key(keyFile);
            List<Path> connected = new ChainConnector(invocation, key).connect(files);
            RestorePoint point =
                    new RestorePointSearch(new LocalDisk(), key).find(connected, target, progress.step("verify"));
            List<String> explained = new ArrayList<>(notes);
            explained.add(
                    "the restore starts from the full backup " + base.full().id() + ", which is faster than from "
                            + chain.orElseThrow().first().id());
            return new RestoreSelection(
                    connected,
                    target,
                    keyFile,
                    repository,
                    address,
                    Optional.of(shorter),
                    explained,
                    Optional.of(point));
        } catch (IOException | CtlException e) {
            invocation.warn("the restore cannot start from the newer full backup "
                    + base.full().id() + ": " + ErrorMessages.of(e));
            return this;
        }
    }

    /** Returns the paths for the journal. Unlike a trimmed archive, the repository's files can be read again after a crash. */
    public List<Path> journaledPaths(RestorePreview preview) throws IOException {
        if (verified.isEmpty()) {
            return preview.archives();
        }
        List<Path> paths = new ArrayList<>();
        for (CatalogEntry entry :
                chain.orElseThrow().archives().subList(0, preview.archives().size())) {
            paths.add(repository.orElseThrow().localPath(entry));
        }
        return paths;
    }

    /**
     * Downloads a remote repository's archives unless they are already local.
     *
     * @throws CtlException if an archive has been deleted from a local repository since it was selected
     */
    public void fetch() throws IOException {
        if (isRemote()) {
            repository.orElseThrow().files(chain.orElseThrow());
            requireEncryptedAsCataloged(chain.orElseThrow());
        } else if (repository.isPresent()) {
            requireNotPruned();
        }
    }

    private void requireEncryptedAsCataloged(BackupChain fetched) throws IOException {
        for (CatalogEntry entry : fetched.archives()) {
            if (entry.keyId() != null) {
                BackupVerifier.requireEncrypted(repository.orElseThrow().localPath(entry));
            }
        }
    }

    /** A restore selects its archives before it has the lock, and may then wait for a prune to finish. */
    private void requireNotPruned() {
        for (Path archive : archives) {
            if (Files.notExists(archive)) {
                throw CtlException.notFound(
                        archive + " was deleted after this command selected it, most likely by pruning",
                        "run the command again, to select from the remaining backups");
            }
        }
    }

    public boolean isRemote() {
        return repository.filter(each -> each.directory().isEmpty()).isPresent();
    }

    private static void requireExisting(List<Path> files) {
        for (Path file : files) {
            if (!Files.exists(file)) {
                throw CtlException.notFound(
                        "there is no file " + file + ", and its name is not a backup ID",
                        "raftkvctl backup list shows the IDs");
            }
        }
    }

    /** Echoes the requested time in UTC, in case another time zone was intended. */
    private static List<String> requestedTimeNote(Optional<RestoreTarget> target) {
        return target.filter(RestoreTarget.AtTime.class::isInstance)
                .map(time -> List.of("the requested time is " + time))
                .orElse(List.of());
    }

    private static BackupChain chain(
            Repository repository,
            BackupSelector selector,
            Optional<String> id,
            Optional<RestoreTarget> target,
            Optional<String> liveClusterId,
            Optional<String> pinnedClusterId,
            List<String> notes)
            throws IOException {
        if (id.isPresent()) {
            CatalogEntry named = repository.require(id.get());
            return target.isPresent()
                    ? selector.chooseWith(named, target.get())
                    : chainOf(repository, named, BackupChainResolver.of(selector.available()));
        }
        List<CatalogEntry> candidates = candidates(repository, selector, liveClusterId, pinnedClusterId);
        if (candidates.isEmpty()) {
            return BackupChainResolver.of(candidates)
                    .choose(target.orElseThrow(() -> nothingToRestore(repository)), repository.location())
                    .chain();
        }
        String clusterId = candidates.get(0).clusterId();
        if (target.isPresent()) {
            ChainSelection chainSelection = selector.choose(clusterId, target.get());
            chainSelection.others().forEach(other -> notes.add(alternative(other)));
            return chainSelection.chain();
        }
        BackupChainResolver chains = selector.chains(clusterId);
        BackupChain newest = chains.newestUsable().orElseThrow(() -> nothingToRestore(repository));
        candidates.stream()
                .filter(selector.history(clusterId, RestoreTarget.LATEST)::contains)
                .filter(entry -> entry.backupId().compareTo(newest.end().backupId()) > 0)
                .filter(entry -> entry.mergeLevel() == null
                        || entry.epoch() != newest.end().epoch()
                        || entry.last().compareTo(newest.end().last()) > 0)
                .forEach(entry -> skipReason(chains, entry)
                        .ifPresent(reason -> notes.add(entry.id() + " is newer, but is not used: " + reason)));
        return newest;
    }

    private static CtlException nothingToRestore(Repository repository) {
        return CtlException.notFound(
                repository.location() + " has no backup that can be restored",
                command("raftkvctl repo check --repo %s", repository.location()));
    }

    /** Returns empty for a usable backup, which was skipped only because it has no newer data. */
    private static Optional<String> skipReason(BackupChainResolver chains, CatalogEntry skipped) {
        if (skipped.undoesRestore()) {
            return Optional.of("it is the final backup of the data that restore " + skipped.finalBefore()
                    + " replaced; to undo that restore, specify the backup's ID");
        }
        return chains.chain(skipped.id())
                .map(chain -> chain.end().checkFailure().map(failure -> failure + "; to use it anyway, specify its ID"))
                .orElseGet(() -> Optional.of(chains.problem(skipped.id()).orElse("it cannot be restored")));
    }

    /**
     * Returns the target cluster's backups. If there are none or the cluster is unknown, returns the backups of the
     * repository's only cluster, unless the context pins a different cluster. A newly bootstrapped replacement for a
     * lost cluster may already have empty backups; these are not selected if other backups contain keys.
     */
    private static List<CatalogEntry> candidates(
            Repository repository,
            BackupSelector selector,
            Optional<String> liveClusterId,
            Optional<String> pinnedClusterId) {
        List<CatalogEntry> available = selector.available();
        Optional<String> known = pinnedClusterId.or(() -> liveClusterId);
        List<CatalogEntry> own = available.stream()
                .filter(entry -> known.filter(entry.clusterId()::equals).isPresent())
                .toList();
        boolean empty = own.stream().allMatch(entry -> entry.keyCount() == 0);
        if (!own.isEmpty() && (!empty || available.stream().allMatch(entry -> entry.keyCount() == 0))) {
            return own;
        }
        Map<String, String> newest = new TreeMap<>();
        available.forEach(each -> newest.computeIfAbsent(
                each.clusterId(),
                cluster -> selector.tree().candidates(cluster).stream()
                        .flatMap(history -> history.newest(available).stream())
                        .map(CatalogEntry::id)
                        .collect(Collectors.joining(" or "))));
        if (newest.isEmpty() || newest.size() == 1 && pinnedClusterId.isEmpty()) {
            return available;
        }
        throw CtlException.usage(
                known.map(id -> repository.location() + " has no backup that contains keys from this cluster, " + id)
                        .orElse(repository.location() + " has backups of " + newest.size()
                                + " clusters, and no node is reachable to identify the target cluster"),
                "specify a backup ID instead of latest. The newest backups are: "
                        + newest.entrySet().stream()
                                .map(each -> each.getValue() + " of cluster " + each.getKey())
                                .collect(Collectors.joining(", ")));
    }

    private static BackupChain chainOf(Repository repository, CatalogEntry named, BackupChainResolver chains) {
        return chains.chain(named.id())
                .orElseThrow(() -> new CtlException(
                        ExitCode.DAMAGED,
                        named.id() + " cannot be restored: "
                                + chains.problem(named.id()).orElse("its archive is missing, or its size has changed"),
                        "to restore the newest usable backup: "
                                + command("raftkvctl restore plan latest --repo %s", repository.location())));
    }

    private static String alternative(BackupChain other) {
        CatalogEntry end = other.end();
        return "another backup chain also covers that point: cluster " + end.clusterId() + ", epoch " + end.epoch()
                + "; the newest chain is used. To use the other chain, specify " + end.id();
    }

    public RestorePreview preview(Invocation invocation, boolean verify) throws IOException {
        if (verified().isPresent()) {
            return RestorePreview.of(verified().get());
        }
        Optional<BackupKey> key = key(keyFile());
        Optional<RestorePreview> fromCatalog = RestorePreview.fromCatalog(this, key);
        if (fromCatalog.isPresent()) {
            return fromCatalog.get();
        }
        fetch();
        Optional<RestorePreview> described = verify ? Optional.empty() : RestorePreview.fromManifest(this, key);
        if (described.isPresent()) {
            return described.get();
        }
        try (OperationProgressPrinter progress = new OperationProgressPrinter(invocation.output())) {
            return RestorePreview.of(new RestorePointSearch(new LocalDisk(), key)
                    .find(archives(), target(), progress.started(0, "verify")::bytes));
        }
    }

    /**
     * Locks a writable local repository. A repository may be read-only after a disaster, but then this machine cannot
     * prune it either. A remote repository's archives are downloaded before anything is stopped.
     */
    public Closeable lock(Invocation invocation) throws IOException {
        Optional<Repository> repository = repository()
                .filter(each -> each.directory().map(Files::isWritable).orElse(false));
        if (repository.isEmpty()) {
            return () -> {};
        }
        try {
            return repository.get().lockShared("restore", invocation.output()::warnUnlessQuiet)::close;
        } catch (IOException e) {
            return () -> {}; // at worst, a prune fails the restore while it unpacks, before any node is stopped
        }
    }

    /** Returns the members in the full backup, if it is on this machine. Incremental backups list no members. */
    public List<SnapshotMember> backedUpMembers() throws IOException {
        Path full = archives().get(0);
        if (!Files.exists(full)) {
            return List.of();
        }
        return new BackupVerifier(new LocalDisk(), key(keyFile()))
                .manifestOf(full)
                .map(BackupManifest::members)
                .orElse(List.of());
    }

    public static Optional<BackupKey> key(Optional<Path> keyFile) throws IOException {
        return keyFile.isEmpty() ? Optional.empty() : Optional.of(BackupKey.read(keyFile.get()));
    }
}
