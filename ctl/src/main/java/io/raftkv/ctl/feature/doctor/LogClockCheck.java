package io.raftkv.ctl.feature.doctor;

import static io.raftkv.ctl.base.remedy.ActionKind.COMMAND;
import static io.raftkv.ctl.base.remedy.ActionKind.MANUAL;
import static io.raftkv.util.ShellCommand.command;

import io.raftkv.backup.TimeCoverage;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.output.BestEffort;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.LiveHistory;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.service.repository.BranchTree;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.catalog.BackupBranch;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.BackupChainResolver;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.ClockFaults;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds wrong timestamps in the log that keep new writes from being restored by time. */
final class LogClockCheck {
    private LogClockCheck() {}

    /** Skips a node or repository that cannot be read, because other checks report the cause. */
    static List<DoctorFinding> of(Invocation invocation, String clusterId) {
        List<DoctorFinding> findings = new ArrayList<>();
        long backedUpStampMillis = 0;
        for (NamedRepository location : invocation.contextStore().repositories()) {
            List<CatalogEntry> entries;
            try {
                entries = backups(invocation, location, clusterId);
            } catch (IOException | CtlException unavailable) {
                backedUpStampMillis = Long.MAX_VALUE; // its backups may cover any entry
                continue;
            }
            Optional<BackupChain> newest = BackupChainResolver.of(entries).newest();
            if (newest.isPresent()) {
                backedUpStampMillis =
                        Math.max(backedUpStampMillis, newest.get().end().lastStampMillis());
                ClockFaults.of(entries)
                        .in(newest.get())
                        .ifPresent(fault -> findings.add(finding(fault, command(" --repo %s", location.name()))));
            }
        }
        long stampMillis = BestEffort.get(
                        () -> invocation.client().stats().store().lastStampMillis())
                .orElse(0L);
        if (findings.isEmpty()
                && stampMillis > backedUpStampMillis
                && TimeCoverage.isAhead(stampMillis, System.currentTimeMillis())) {
            findings.add(finding("the log has an entry dated " + Instant.ofEpochMilli(stampMillis), ""));
        }
        return findings;
    }

    private static DoctorFinding finding(String fault, String repositoryOption) {
        return DoctorFinding.warning(
                FindingCode.LOG_CLOCK,
                null,
                "a clock is or was wrong: " + fault,
                "the writes since then can be restored with --to-index, but not with --to-time",
                MANUAL.instruct("correct the clocks of the nodes and the backup host")
                        .then(COMMAND.run("raftkvctl backup create" + repositoryOption)));
    }

    private static List<CatalogEntry> backups(Invocation invocation, NamedRepository location, String clusterId)
            throws IOException {
        Repository repository = RepositoryOption.open(invocation, location);
        List<BackupBranch> branches = BranchTree.read(repository)
                .protecting(clusterId, LiveHistory.find(invocation))
                .branches();
        return branches.isEmpty() ? List.of() : branches.get(0).entries();
    }
}
