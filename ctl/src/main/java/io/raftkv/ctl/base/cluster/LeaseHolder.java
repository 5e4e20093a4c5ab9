package io.raftkv.ctl.base.cluster;

import io.raftkv.ctl.base.journal.OperationStore;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import java.util.Map;

/** Builds the names under which this process holds the operation lease. */
final class LeaseHolder {

    private LeaseHolder() {}

    /**
     * Returns the user, host and PID, such as {@code alice@ops1 pid 4711}, so that others can check whether the holder
     * is alive.
     */
    static String self() {
        return System.getProperty("user.name") + "@"
                + OperatorIdentity.of(Map.of()).host() + " pid "
                + ProcessHandle.current().pid();
    }

    /** Returns the name for a journaled operation, which also has the {@link OperationStore#owner}. */
    static String self(String owner) {
        return self() + suffix(owner);
    }

    /** Returns whether the holder is a current or earlier process that uses the same journals. */
    static boolean belongsTo(String holder, String owner) {
        return holder.endsWith(suffix(owner));
    }

    private static String suffix(String owner) {
        return " journal " + owner;
    }
}
