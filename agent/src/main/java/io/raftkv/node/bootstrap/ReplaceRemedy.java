package io.raftkv.node.bootstrap;

/**
 * The remedy for a member whose data must not be used: it joins again under its name, as a new node. All such
 * refusals use this one text; {@code runbooks/replace.md} has the procedure.
 */
public final class ReplaceRemedy {
    private ReplaceRemedy() {}

    /** @param nodeId of the member */
    public static String of(String nodeId) {
        return "run raftkvctl replace " + nodeId
                + ": the node receives a fresh copy of the data, and its old data is kept (raftkvctl runbook"
                + " show replace)";
    }
}
