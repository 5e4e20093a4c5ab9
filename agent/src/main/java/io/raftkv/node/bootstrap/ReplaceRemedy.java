package io.raftkv.node.bootstrap;

/**
 * Provides the shared remedy text for a member whose data must not be used and which must rejoin as a new node under
 * the same ID. See {@code runbooks/replace.md} for the procedure.
 */
public final class ReplaceRemedy {
    private ReplaceRemedy() {}

    public static String of(String nodeId) {
        return "run raftkvctl replace " + nodeId
                + ": the node receives a fresh copy of the data (raftkvctl runbook"
                + " show replace; in containers: raftkvctl runbook show containers). If that is refused, run raftkvctl doctor";
    }
}
