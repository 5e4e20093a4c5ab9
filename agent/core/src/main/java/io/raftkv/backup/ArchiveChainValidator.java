package io.raftkv.backup;

import io.raftkv.command.LogPosition;

/** Checks that each verified archive starts exactly where the previous archive ended. */
final class ArchiveChainValidator {
    private VerifiedBackup end;
    private long stampMillis;

    private ArchiveChainValidator(VerifiedBackup first) {
        this.end = first;
        this.stampMillis = first.lastStampMillis();
    }

    /**
     * Starts a chain.
     *
     * @throws BackupInvalidException if the archive has no snapshot
     */
    static ArchiveChainValidator begin(VerifiedBackup first) throws BackupInvalidException {
        if (!first.hasSnapshot()) {
            throw new BackupInvalidException(
                    first.archive(),
                    "it is incremental and continues " + first.parent().orElse("another backup") + " after entry "
                            + first.follows().index() + "; specify that backup first");
        }
        return new ArchiveChainValidator(first);
    }

    /**
     * Appends an archive.
     *
     * @throws BackupInvalidException if it does not continue the previous archive
     */
    void add(VerifiedBackup next) throws BackupInvalidException {
        if (next.hasSnapshot()) {
            throw invalid(next, "it is a full backup and does not continue another one");
        }
        if (!next.clusterId().equals(end.clusterId())) {
            throw invalid(next, "it is from cluster " + next.clusterId() + ", the other one from " + end.clusterId());
        }
        if (next.epoch() != end.epoch()) {
            throw invalid(next, "it is from epoch " + next.epoch() + ", the other one from " + end.epoch());
        }
        if (!next.follows().equals(end.last())) {
            throw invalid(
                    next,
                    "it continues after " + describe(next.follows()) + ", but the other one ends with "
                            + describe(end.last()));
        }
        if (!next.continues(end.end())) {
            throw new SplicedChainException(next.archive(), end.archive());
        }
        end = next;
        stampMillis = Math.max(stampMillis, next.lastStampMillis());
    }

    /** Returns the leader's timestamp at the end of the chain. */
    long stampMillis() {
        return stampMillis;
    }

    private BackupInvalidException invalid(VerifiedBackup next, String reason) {
        return new BackupInvalidException(
                next.archive(), "it does not continue " + end.archive().getFileName() + ": " + reason);
    }

    private static String describe(LogPosition position) {
        return "entry " + position.index() + " of term " + position.term();
    }
}
