package io.raftkv.ctl.feature.restore.run;

import java.util.List;

/**
 * The way to undo a completed restore.
 *
 * @param backup the final backup's ID or path
 * @param keptUntil the time until which pruning keeps it, or {@code null} for a file
 * @param complete false if too few of the old logs were readable to rule out later acknowledged writes
 * @param nodes the nodes whose old data belongs to the cluster and epoch that the backup holds
 */
record RestoreUndo(String backup, String command, String keptUntil, boolean complete, List<String> nodes) {
    String describe() {
        return "to undo this restore (" + (complete ? "" : "the last acknowledged writes may be missing; ")
                + (keptUntil == null
                        ? "the final backup is kept until you delete it"
                        : "pruning keeps the final backup until " + keptUntil)
                + "): " + command;
    }
}
