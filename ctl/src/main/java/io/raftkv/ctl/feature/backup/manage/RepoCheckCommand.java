package io.raftkv.ctl.feature.backup.manage;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupInvalidException;
import io.raftkv.backup.BackupKey;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.KeyFileOption;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.cli.StepProgressDisplay;
import io.raftkv.ctl.cli.WorkDirectoryOption;
import io.raftkv.ctl.feature.backup.drill.ChainReplayCheck;
import io.raftkv.ctl.service.repository.CatalogConsistencyCheck;
import io.raftkv.ctl.service.repository.CatalogRebuilder;
import io.raftkv.ctl.service.repository.CatalogRepairResult;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.RepositoryIssue;
import io.raftkv.ctl.service.repository.RepositoryLock;
import io.raftkv.ctl.service.repository.RepositoryVerifier;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Implements {@code raftkvctl repo check}, which compares a repository's catalog with its archives and can rebuild the
 * catalog.
 */
@Command(
        name = "check",
        description = {
            "Compare a repository's catalog with its archives.",
            "The check reports archives that are missing, uncataloged, modified or unfinished. With"
                    + " --rebuild, the catalog is repaired to match the archives. Archives are never modified.",
            "Exits with code 11 if a problem was found and not repaired. Unrelated files are reported"
                    + " but not changed."
        },
        footer = {"raftkvctl repo check --repo main --read-data", "raftkvctl repo check --repo main --rebuild"})
final class RepoCheckCommand extends ChangeCommand {
    @Mixin
    private RepositoryOption repository;

    @Mixin
    private KeyFileOption keyFile;

    @Mixin
    private WorkDirectoryOption workDirectory;

    @Option(
            names = "--read-data",
            description = "Also unpack and verify every archive, and replay every backup chain. The replay"
                    + " needs raftkv-agent and enough disk space for all the data.")
    private boolean readData;

    @Option(
            names = "--rebuild",
            description = "Repair the catalog: verify and add uncataloged archives, and remove entries whose"
                    + " archive is missing.")
    private boolean rebuild;

    private record CheckFinding(String kind, String name, String words, boolean problem, boolean repaired) {}

    /** @param notReplayed the full backups whose chains {@code --read-data} could not replay */
    private record Checked(
            String repository,
            int backups,
            List<CheckFinding> differences,
            ObjectLockStatus locks,
            List<String> notReplayed) {}

    /**
     * The repository's Object Lock status.
     *
     * @param lockForMillis how long each backup is locked
     * @param latest the newest backup, or {@code null} if there is none
     * @param latestUntil when that backup's lock expires, or {@code null} if it can be deleted
     */
    private record ObjectLockStatus(long lockForMillis, String latest, String latestUntil) {
        /** Returns the status, or {@code null} if the repository does not lock backups. */
        static ObjectLockStatus of(Repository opened) throws IOException {
            Optional<Duration> lockFor = opened.lockFor();
            if (lockFor.isEmpty()) {
                return null;
            }
            Optional<CatalogEntry> latest = opened.catalog().latest();
            Instant until = latest.isEmpty()
                    ? null
                    : opened.lockedUntil(List.of(latest.get())).get(latest.get().id());
            return new ObjectLockStatus(
                    lockFor.get().toMillis(),
                    latest.map(CatalogEntry::id).orElse(null),
                    until == null ? null : until.toString());
        }

        String describe() {
            return "each backup is locked for " + HumanDuration.format(Duration.ofMillis(lockForMillis))
                    + (latestUntil == null ? "" : "; " + latest + " until " + latestUntil);
        }
    }

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        NamedRepository location = repository.location(invocation);
        Repository opened = rebuild && !isDryRun()
                ? Repository.openOrRepair(
                        RepositoryOption.storage(invocation, location.address()), invocation.output()::warnUnlessQuiet)
                : RepositoryOption.open(invocation, location);
        Optional<BackupKey> key = readData || rebuild ? keyFile.key(invocation, location.keyFile()) : Optional.empty();
        RepositoryLock lock = hold(
                rebuild
                        ? opened.lockExclusive("repo check --rebuild", invocation.output()::warnUnlessQuiet)
                        : opened.lockShared("repo check", invocation.output()::warnUnlessQuiet));
        List<String> notReplayed = readData ? verifyAll(invocation, opened, lock, key, location) : List.of();
        List<RepositoryIssue> differences = new CatalogConsistencyCheck(opened).run();
        if (!rebuild) {
            return Change.readOnly(invocation, () -> print(invocation, opened, toFindings(differences), notReplayed));
        }
        return Change.printing(invocation, plan(opened, differences), Consent.YES, () -> {
            List<CheckFinding> findings = repaired(invocation, opened, lock, key, location.isEncrypted(), differences);
            return print(invocation, opened, findings, notReplayed);
        });
    }

    private ExitCode print(
            Invocation invocation, Repository opened, List<CheckFinding> findings, List<String> notReplayed)
            throws IOException {
        invocation.print(
                report(opened, opened.catalog().entries().size(), findings, ObjectLockStatus.of(opened), notReplayed));
        boolean unresolved = findings.stream().anyMatch(each -> each.problem() && !each.repaired());
        return unresolved ? ExitCode.DAMAGED : notReplayed.isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
    }

    /**
     * Verifies every archive and chain. Damage is recorded in the catalog, so the subsequent check reports it.
     *
     * @return see {@link ChainReplayCheck#run}
     */
    private List<String> verifyAll(
            Invocation invocation,
            Repository opened,
            RepositoryLock lock,
            Optional<BackupKey> key,
            NamedRepository location)
            throws IOException {
        RepositoryVerifier proof = new RepositoryVerifier(opened, lock, new LocalDisk(), Clock.systemUTC());
        for (CatalogEntry entry : opened.catalog().entries()) {
            keyFile.requireEncryptedEntry(location, entry);
            try (StepProgressDisplay progress = new StepProgressDisplay(invocation.output())) {
                proof.verifyContents(entry, key, progress.step(entry.id()));
            } catch (BackupInvalidException e) {
                invocation.warn(e.getMessage());
            }
        }
        List<String> notReplayed =
                new ChainReplayCheck(invocation, opened, proof, key, workDirectory).run(opened.availableEntries());
        opened.catalog().entries().stream()
                .filter(CatalogEntry::failedReplay)
                .map(entry -> ChainReplayCheck.failure(opened, entry))
                .forEach(failure -> invocation.warn(
                        failure.getMessage() + "; " + failure.remedy().orElseThrow()));
        return notReplayed;
    }

    private static Plan plan(Repository opened, List<RepositoryIssue> differences) {
        List<String> problems = differences.stream()
                .filter(each -> each.kind().isProblem())
                .map(each -> each.name() + ": " + each.kind().description())
                .toList();
        return new Plan(
                        "Rebuild the catalog of " + opened.location() + " from its archives",
                        problems,
                        List.of("archives are read but not changed; entries without an archive are removed"))
                .unless(problems.isEmpty());
    }

    private static List<CheckFinding> toFindings(List<RepositoryIssue> differences) {
        return differences.stream()
                .map(each -> new CheckFinding(
                        each.kind().name(),
                        each.name(),
                        each.kind().description(),
                        each.kind().isProblem(),
                        false))
                .toList();
    }

    private static List<CheckFinding> repaired(
            Invocation invocation,
            Repository opened,
            RepositoryLock lock,
            Optional<BackupKey> key,
            boolean encrypted,
            List<RepositoryIssue> differences)
            throws IOException {
        CatalogRebuilder repairs = new CatalogRebuilder(opened, lock, new LocalDisk(), Clock.systemUTC(), encrypted);
        List<CheckFinding> findings = new ArrayList<>();
        for (RepositoryIssue each : differences) {
            try (StepProgressDisplay progress = new StepProgressDisplay(invocation.output())) {
                CatalogRepairResult repair = repairs.repair(each, key, () -> progress.step(each.name()));
                findings.add(new CheckFinding(
                        each.kind().name(),
                        each.name(),
                        repair.words(),
                        each.kind().isProblem(),
                        repair.repaired()));
            }
        }
        return findings;
    }

    private static CommandReport report(
            Repository opened,
            int backups,
            List<CheckFinding> findings,
            ObjectLockStatus objectLockStatus,
            List<String> notReplayed) {
        CommandReport report = CommandReport.of(
                "RepositoryChecked", new Checked(opened.location(), backups, findings, objectLockStatus, notReplayed));
        for (CheckFinding each : findings) {
            TextStyle style = each.repaired() ? TextStyle.GOOD : each.problem() ? TextStyle.BAD : TextStyle.FAINT;
            report.line(
                    Cell.of(each.repaired() ? "✓ " : each.problem() ? "✗ " : "- ", style),
                    each.name(),
                    "  ",
                    each.words());
        }
        notReplayed.forEach(id -> report.line(Cell.of("- ", TextStyle.WARNING), id, "  its chain was not replayed"));
        if (objectLockStatus != null) {
            report.line(objectLockStatus.describe());
        }
        long unresolved = findings.stream()
                .filter(each -> each.problem() && !each.repaired())
                .count();
        return report.line(
                        backups,
                        backups == 1 ? " backup, " : " backups, ",
                        unresolved == 0 ? "no problems" : unresolved + (unresolved == 1 ? " problem" : " problems"))
                .names(findings.stream().map(CheckFinding::name).toList());
    }
}
