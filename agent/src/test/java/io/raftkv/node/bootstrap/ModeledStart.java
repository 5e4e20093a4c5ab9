package io.raftkv.node.bootstrap;

import io.raftkv.api.StopCause;
import java.util.Optional;

/**
 * The result of {@link StartRules} for a modeled node, for tests outside this package.
 *
 * @param cause present if the start is refused
 * @param remedy the refusal's remedy, or an empty string
 */
public record ModeledStart(Result result, Optional<StopCause> cause, String remedy) {
    public enum Result {
        RESUMES,
        JOINS,
        BOOTSTRAPS,
        REFUSED
    }

    /** The contents of the data directory. */
    public enum Files {
        NONE,
        INTACT,
        CORRUPT_LOG,
        /** A member's data, written with another ID, address or mode than the configuration has. */
        OTHER_IDENTITY,
        /** A sole voter's data, written with another ID, address or mode than the configuration has. */
        OTHER_IDENTITY_ALONE
    }

    /** @param called whether a cluster sends Raft requests to the node's address */
    public static ModeledStart of(Files files, boolean raftEnabled, boolean bootstrap, boolean called) {
        boolean empty = files == Files.NONE;
        DataDirectoryFindings findings = new DataDirectoryFindings(
                empty ? RaftDirStatus.ABSENT : RaftDirStatus.WHOLE,
                "",
                Optional.empty(),
                empty
                        ? WalFilesStatus.ABSENT
                        : files == Files.CORRUPT_LOG ? WalFilesStatus.DAMAGED : WalFilesStatus.CONTIGUOUS,
                "",
                empty ? SnapshotDirStatus.ABSENT : SnapshotDirStatus.VALID,
                "",
                switch (files) {
                    case OTHER_IDENTITY -> IdentityChangeKind.CHANGED_AMONG_OTHERS;
                    case OTHER_IDENTITY_ALONE -> IdentityChangeKind.CHANGED_ALONE;
                    case NONE, INTACT, CORRUPT_LOG -> IdentityChangeKind.UNCHANGED;
                },
                Optional.empty(),
                false,
                false);
        StartDecision decision = StartRules.decide(
                findings,
                new StartSettings(raftEnabled, bootstrap, raftEnabled && !bootstrap),
                called
                        ? new BootstrapCheckResult(BootstrapCheckResult.Finding.ADDRESSED, "")
                        : BootstrapCheckResult.none(),
                "node");
        if (decision instanceof StartDecision.Refuse refusal) {
            return new ModeledStart(Result.REFUSED, Optional.of(refusal.cause()), refusal.remedy());
        }
        return new ModeledStart(
                decision instanceof StartDecision.Resume
                        ? Result.RESUMES
                        : decision instanceof StartDecision.Join ? Result.JOINS : Result.BOOTSTRAPS,
                Optional.empty(),
                "");
    }
}
