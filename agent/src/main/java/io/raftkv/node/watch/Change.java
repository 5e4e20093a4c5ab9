package io.raftkv.node.watch;

import io.raftkv.command.Bytes;
import io.raftkv.store.ChangeTrail.Step;
import io.raftkv.store.KeyEnd;

/**
 * What happened to one key, as a watcher is told.
 *
 * @param previous the revision that was replaced; 0 for none
 * @param bookmark the revision of the last change of the same command; 0 in the content after a reset
 * @param committedNanos {@link System#nanoTime} when this node applied it
 * @param value empty unless the kind is {@code PUT}
 */
public record Change(
        long revision, long previous, long bookmark, long committedNanos, Kind kind, Bytes key, Bytes value) {
    /** A larger value would push many changes out of the history, and is read by those who want it. */
    static final int VALUE_BYTES_MAX = 64 << 10;

    /** About what the numbers and the names of the fields take on the wire. */
    private static final int OTHER_BYTES = 80;

    public enum Kind {
        PUT,
        /** A put whose value is too large to be told. */
        OMITTED,
        DELETE,
        /** Deleted because its time to live was over. */
        EXPIRED,
        /** Deleted because its session ended. */
        SESSION_ENDED;

        static Kind of(Step step) {
            if (step.cause() != null) {
                return step.cause() == KeyEnd.Cause.EXPIRED ? EXPIRED : SESSION_ENDED;
            }
            return step.value() == null ? DELETE : of(step.value());
        }

        private static Kind of(Bytes value) {
            return value.length() > VALUE_BYTES_MAX ? OMITTED : PUT;
        }

        public boolean isPut() {
            return this == PUT || this == OMITTED;
        }
    }

    /** A key as part of the content after a reset. @param value {@code null} if it was not asked for */
    public static Change present(Bytes key, long revision, Bytes value) {
        Kind kind = value == null ? Kind.PUT : Kind.of(value);
        return new Change(revision, 0, 0, 0, kind, key, value != null && kind == Kind.PUT ? value : Bytes.EMPTY);
    }

    /** An estimate of its bytes on the wire. */
    int weight(boolean withValue) {
        return OTHER_BYTES + key.length() + (withValue ? value.length() : 0);
    }
}
