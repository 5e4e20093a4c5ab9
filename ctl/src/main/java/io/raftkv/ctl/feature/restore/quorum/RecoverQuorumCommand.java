package io.raftkv.ctl.feature.restore.quorum;

import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.RepositoryOption;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl recover quorum}. */
@Command(
        name = "quorum",
        description = {
            "Rebuild the cluster from one surviving member after permanent quorum loss.",
            "Run with --dry-run first to review the plan without changing anything.",
            "The survivor with the newest data starts a new epoch (cluster generation) and keeps all"
                    + " of its data. The other survivors move their data aside and rejoin as new nodes. Writes"
                    + " that were stored only on the lost members cannot be recovered.",
            "If the recovery is interrupted, resume it with 'raftkvctl op resume'. Until the selected survivor"
                    + " has started, you can also roll it back with 'raftkvctl op abort'.",
            "Exits with code 6 if recovery is unnecessary because starting the remaining nodes would restore"
                    + " quorum. Exits with code 11 if every survivor's data is corrupt, or 13 if you have not"
                    + " confirmed the data loss."
        },
        footer = {
            "raftkvctl recover quorum --dry-run",
            "raftkvctl recover quorum --lost node2,node3 --accept-data-loss=7f3a1c52-0d5b-4c1e-9a55-2f6d1f0e8b11"
        })
public final class RecoverQuorumCommand extends ChangeCommand {
    @Option(
            names = "--lost",
            paramLabel = "ID",
            split = ",",
            description = "Members whose data is permanently lost. List every missing member.")
    private Set<String> lost = new LinkedHashSet<>();

    @Option(
            names = "--use",
            paramLabel = "ID",
            description = "Recover from this survivor, even if another survivor has newer data.")
    private String use;

    @Option(
            names = "--keep-epoch",
            paramLabel = "EPOCH",
            description = "Recover this epoch although a higher one has fenced or suspended its members."
                    + " The higher epoch must be stopped, and its writes are lost.")
    private Long keptEpoch;

    @Option(
            names = "--accept-data-loss",
            paramLabel = "CLUSTER_ID",
            description = "Confirm the data loss with the full cluster ID; --dry-run shows it.")
    private String accepted;

    @Option(
            names = "--accept-incomplete",
            description = "Stop a node whose files were deleted although it has the newest data, which is then lost.")
    private boolean acceptIncomplete;

    @Mixin
    private RepositoryOption repository;

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        invocation.tolerateOtherCluster();
        PreparedQuorumRecovery recovery = PreparedQuorumRecovery.prepare(
                invocation,
                new DataLossConsent(lost, accepted, Optional.ofNullable(keptEpoch), acceptIncomplete),
                Optional.ofNullable(use),
                repository);
        if (!isDryRun()) {
            recovery.requireConsent();
        }
        return Change.of(
                invocation, isDryRun() ? recovery.dryRunPlan() : recovery.plan(), Consent.IRREVERSIBLE, recovery::run);
    }
}
