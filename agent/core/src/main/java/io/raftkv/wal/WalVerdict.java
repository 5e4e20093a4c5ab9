package io.raftkv.wal;

import java.nio.file.Path;
import java.util.UUID;

/** The outcome of validating a WAL's files. */
public sealed interface WalVerdict {
    /** Returns a one-line description for operators, with the file and offset of any defect. */
    String describe();

    /** Returns whether the reported entries can be trusted, meaning that the log is intact or has only a torn tail. */
    default boolean usable() {
        return !(this instanceof Fault);
    }

    /** The log is intact. */
    record Whole() implements WalVerdict {
        @Override
        public String describe() {
            return "whole";
        }
    }

    /** The last fsync did not complete, so its entries were never acknowledged. Recovery removes them. */
    record TornTail(Path file, long offsetBytes, long lengthBytes) implements WalVerdict {
        @Override
        public String describe() {
            return file + " at byte " + offsetBytes + ": torn tail of " + lengthBytes + " bytes";
        }
    }

    /** The log must not be opened, because truncating at the defect would destroy acknowledged entries. */
    sealed interface Fault extends WalVerdict {
        Path file();

        long offsetBytes();

        String reason();

        @Override
        default String describe() {
            return file() + " at byte " + offsetBytes() + ": " + reason();
        }

        default WalCorruptException toException() {
            return new WalCorruptException(file(), offsetBytes(), reason());
        }
    }

    /** Data before the tail is corrupt. */
    record Damaged(Path file, long offsetBytes, String reason) implements Fault {}

    /** The segments do not form a contiguous log, because a file is missing, renamed or from another log. */
    record NotContiguous(Path file, long offsetBytes, String reason) implements Fault {}

    /** A segment belongs to another cluster. */
    record ForeignCluster(Path file, UUID expected, UUID found) implements Fault {
        @Override
        public long offsetBytes() {
            return SegmentHeader.CLUSTER_ID_OFFSET;
        }

        @Override
        public String reason() {
            return "belongs to cluster " + found + ", not to " + expected;
        }
    }
}
