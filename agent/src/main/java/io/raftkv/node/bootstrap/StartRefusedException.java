package io.raftkv.node.bootstrap;

/**
 * Signals that it is not safe for this node to start. The one-line message gives the operator the reason and the
 * remedy.
 */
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
}
