package io.raftkv.node.start;

/** This node must not start on what it found. The message is one line for the operator: why, and what to do. */
public class StartRefusedException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String reason;
    private final String remedy;

    public StartRefusedException(String reason, String remedy) {
        super(reason + ". Remedy: " + remedy);
        this.reason = reason;
        this.remedy = remedy;
    }

    public String reason() {
        return reason;
    }

    public String remedy() {
        return remedy;
    }

    /**
     * The remedy for a member whose data must not be used: it joins again under its name, as a new node. All such
     * refusals use this one text; {@code runbooks/replace.md} has the procedure.
     */
    public static final class Replacement {
        private Replacement() {}

        /** @param nodeId of the member */
        public static String of(String nodeId) {
            return "run raftkvctl replace " + nodeId
                    + ": the node receives a fresh copy of the data, and its old data is kept (raftkvctl runbook"
                    + " show replace)";
        }
    }
}
