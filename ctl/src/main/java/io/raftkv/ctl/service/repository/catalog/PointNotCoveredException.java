package io.raftkv.ctl.service.repository.catalog;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.base.output.CtlException;
import java.time.Instant;
import java.util.Optional;

/** Thrown when no backup covers the restore target. Reports the nearest restorable points. */
public final class PointNotCoveredException extends CtlException {
    private static final long serialVersionUID = 1L;

    /** The first epoch raises revisions to this value, which few log indexes ever reach. */
    private static final long FIRST_EPOCH_REVISION = 1L << 32;

    private final transient Optional<RecoveryPoint> before;
    private final transient Optional<RecoveryPoint> after;
    private final boolean clockFault;

    /** @param broken the reason that the newest backup cannot be restored, and therefore cannot be continued either */
    PointNotCoveredException(
            RestoreTarget target,
            String location,
            Optional<RecoveryPoint> before,
            Optional<RecoveryPoint> after,
            Optional<String> broken) {
        super(
                ExitCode.NOT_COVERED,
                "no backup in " + location + " covers " + target + describeNearest(before, after)
                        + broken.map(problem -> "; the newest backup cannot be restored: " + problem)
                                .orElse(""),
                before.or(() -> after)
                        .map(point -> command(
                                "raftkvctl restore plan %s --to-index %s --repo %s",
                                point.backup(), point.index(), location))
                        .map(nearest -> after.isPresent() || broken.isPresent()
                                ? nearest
                                : hintAfterLastBackup(target, location, nearest))
                        .orElse(null));
        this.before = before;
        this.after = after;
        this.clockFault = false;
    }

    /** Creates the exception for a time that is not covered because of one of the {@link ClockFaults}. */
    PointNotCoveredException(RestoreTarget target, String fault, PointNotCoveredException nearest) {
        super(
                ExitCode.NOT_COVERED,
                "cannot restore to " + target + " because a clock was wrong: " + fault
                        + describeNearest(nearest.before, nearest.after),
                "use --to-index with an index from: raftkvctl kv history KEY -o wide");
        this.before = nearest.before;
        this.after = nearest.after;
        this.clockFault = true;
    }

    private static String describeNearest(Optional<RecoveryPoint> before, Optional<RecoveryPoint> after) {
        return "; nearest earlier point: " + before.map(RecoveryPoint::describe).orElse("none")
                + "; nearest later point: " + after.map(RecoveryPoint::describe).orElse("none");
    }

    /** Returns whether the target follows all backups, so that an incremental backup may cover it. */
    public boolean isAfterLastBackup() {
        return before.isPresent() && after.isEmpty() && !clockFault;
    }

    /** Returns the hint for a target after the last backup. The nodes usually still have the later writes. */
    private static String hintAfterLastBackup(RestoreTarget target, String location, String nearest) {
        if (target instanceof RestoreTarget.AtIndex index && index.wanted() >= FIRST_EPOCH_REVISION) {
            return "if " + index.wanted()
                    + " is a key's revision, raftkvctl kv history KEY -o wide shows the index and time of that write, for --to-index or --to-time";
        }
        if (target instanceof RestoreTarget.AtTime time && time.wanted().isAfter(Instant.now())) {
            return "that time is in the future: check the date and time zone, or restore the newest point: " + nearest;
        }
        return "if a node is still running, back up the latest changes, then repeat this command: "
                + command("raftkvctl backup create --incremental --repo %s", location)
                + "; otherwise, restore an earlier point: " + nearest;
    }

    public Optional<RecoveryPoint> before() {
        return before;
    }

    public Optional<RecoveryPoint> after() {
        return after;
    }
}
