package io.raftkv.ctl.feature.backup.manage;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupVerifier;
import io.raftkv.backup.VerifiedBackup;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.context.TildeExpander;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.cli.BackupIdCompletions;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.KeyFileOption;
import io.raftkv.ctl.cli.LiveHistory;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.cli.StepProgressDisplay;
import io.raftkv.ctl.cli.WorkDirectoryOption;
import io.raftkv.ctl.feature.backup.drill.ChainReplayCheck;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.RepositoryLock;
import io.raftkv.ctl.service.repository.RepositoryVerifier;
import io.raftkv.ctl.service.repository.catalog.BackupChainLimit;
import io.raftkv.ctl.service.repository.catalog.BackupId;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl backup verify}, which verifies a backup in a repository or a file. */
@Command(
        name = "verify",
        description = {
            "Verify a backup and show what it would restore.",
            "For a backup in a repository, specify its ID or 'latest'. The archive's checksum is compared with the"
                    + " catalog. This check does not require the encryption key. With --read-data, the archive is"
                    + " also unpacked. The result is recorded in the catalog.",
            "A FILE is always unpacked. It can also be a plain tar archive of 'snapshots/' or of a data directory."
                    + " No running cluster is required.",
            "Exits with code 11 if the archive is not safe to restore, and 3 if a log was unusable or not replayed."
        },
        footer = {
            "raftkvctl backup verify latest --repo main --read-data --chain",
            "raftkvctl backup verify /var/backups/raftkv/before-upgrade.tar.gz"
        })
public final class BackupVerifyCommand extends CtlCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "ID|FILE",
            completionCandidates = BackupIdCompletions.class,
            description = "A backup ID from a repository, 'latest' (the default), or a file.")
    private String what;

    @Option(names = "--read-data", description = "Also unpack the archive and compare its contents with its manifest.")
    private boolean readData;

    @Option(
            names = "--chain",
            description = "For an incremental backup in a repository, also verify the backups that it depends on."
                    + " With --read-data, also replay the chain, which needs raftkv-agent.")
    private boolean chain;

    @Mixin
    private RepositoryOption repository;

    @Mixin
    private KeyFileOption keyFile;

    @Mixin
    private WorkDirectoryOption workDirectory;

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        if (isInRepository()) {
            return verifyInRepository(invocation, what == null ? Repository.LATEST : what);
        }
        Path archive = TildeExpander.of(what);
        Optional<Path> configured = RepositoryOption.keyFileFor(invocation, archive);
        keyFile.requireEncrypted(configured, List.of(archive));
        VerifiedBackup verified;
        try (StepProgressDisplay progress = new StepProgressDisplay(invocation.output())) {
            verified = new BackupVerifier(new LocalDisk(), keyFile.key(invocation, configured))
                    .verify(archive, progress.step("verify"));
        }
        invocation.print(BackupResultFormatter.verified(verified));
        boolean restoresOnlySnapshot =
                verified.logEntries() == 0 && !verified.warnings().isEmpty();
        return restoresOnlySnapshot ? ExitCode.PARTIAL : ExitCode.OK;
    }

    private boolean isInRepository() {
        return what == null || what.equals(Repository.LATEST) || BackupId.isReference(what) || repository.isGiven();
    }

    private ExitCode verifyInRepository(Invocation invocation, String id) throws IOException {
        NamedRepository location = repository.location(invocation);
        Repository opened = RepositoryOption.open(invocation, location);
        CatalogEntry entry = LiveHistory.requireBackup(invocation, opened, id);
        CatalogEntry verifiedEntry = entry;
        List<String> notReplayed = List.of();
        try (RepositoryLock lock = opened.lockShared("backup verify", invocation.output()::warnUnlessQuiet);
                StepProgressDisplay progress = new StepProgressDisplay(invocation.output())) {
            RepositoryVerifier proof = new RepositoryVerifier(opened, lock, new LocalDisk(), Clock.systemUTC());
            for (CatalogEntry each : backupsToVerify(opened, entry)) {
                keyFile.requireEncryptedEntry(location, each);
                verifiedEntry = readData
                        ? proof.verifyContents(
                                each, keyFile.key(invocation, location.keyFile()), progress.step(each.id()))
                        : proof.verifyBytes(each, progress.step(each.id()));
            }
            progress.close();
            if (readData && chain) {
                notReplayed = new ChainReplayCheck(
                                invocation, opened, proof, keyFile.key(invocation, location.keyFile()), workDirectory)
                        .run(backupsToVerify(opened, verifiedEntry));
            }
            for (CatalogEntry each : backupsToVerify(opened, opened.require(entry.id()))) {
                if (each.failedReplay()) {
                    throw ChainReplayCheck.failure(opened, each);
                }
            }
        }
        invocation.print(CatalogEntryFormatter.of(verifiedEntry, CommandReport.of("BackupVerified", verifiedEntry))
                .name(verifiedEntry.id()));
        return notReplayed.isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
    }

    /**
     * Returns the backups to verify, oldest first and ending with the requested one. Backups marked as corrupt are
     * checked again.
     */
    private List<CatalogEntry> backupsToVerify(Repository opened, CatalogEntry entry) throws IOException {
        List<CatalogEntry> backupsToVerify = new ArrayList<>(List.of(entry));
        while (chain
                && backupsToVerify.get(0).parentId().isPresent()
                && backupsToVerify.size() <= BackupChainLimit.LENGTH_MAX) {
            backupsToVerify.add(0, opened.require(backupsToVerify.get(0).parent()));
        }
        return backupsToVerify;
    }
}
