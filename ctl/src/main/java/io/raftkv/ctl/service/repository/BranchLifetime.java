package io.raftkv.ctl.service.repository;

import io.raftkv.ctl.service.repository.catalog.BackupBranch;
import java.time.Instant;
import java.util.Comparator;

/** Describes how a branch began and ended, as far as the repository shows it, for an operator who must choose a branch. */
public record BranchLifetime(BranchTree tree, BackupBranch branch) {
    /** Orders the branches that were rolled back last, and the others by their last backup, newest first. */
    public static Comparator<BackupBranch> likeliestFirst(BranchTree tree) {
        return Comparator.comparing(
                        (BackupBranch branch) -> tree.rollbackOf(branch).isPresent())
                .thenComparing(BackupBranch::lastCreatedMillis, Comparator.reverseOrder());
    }

    public String began() {
        return branch.entries().stream()
                .filter(entry -> tree.containing(entry).size() > 1)
                .findFirst()
                .map(shared -> "diverged from another branch after " + shared.id())
                .orElse(
                        branch.epoch() == 1
                                ? "began with the cluster's creation"
                                : "began with a restore or recovery at " + startOf(branch.epoch()));
    }

    public String ended() {
        return tree.rollbackOf(branch)
                .map(rollback -> "was rolled back at " + Instant.ofEpochSecond(rollback.atMillis() / 1000))
                .or(() -> tree.successions().stream()
                        .filter(succession -> succession.retires(branch))
                        .findFirst()
                        .map(this::describe))
                .orElse("has no recorded end; its last backup is from "
                        + Instant.ofEpochMilli(branch.lastCreatedMillis()));
    }

    private String describe(Succession succession) {
        long epoch = succession.successor().point().epoch();
        return epoch > branch.epoch()
                ? "was replaced by the restore or recovery at " + startOf(epoch)
                : "was replaced by another branch";
    }

    private static Instant startOf(long epoch) {
        return Instant.ofEpochSecond(Math.min(epoch, Instant.MAX.getEpochSecond()));
    }
}
