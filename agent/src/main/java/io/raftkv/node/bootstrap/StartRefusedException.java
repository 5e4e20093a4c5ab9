package io.raftkv.node.bootstrap;

import io.raftkv.api.StopCause;
import java.util.Optional;

/**
 * Signals that it is not safe for this node to start. The one-line message gives the operator the reason and the
 * remedy.
 */
public class StartRefusedException extends Exception {
    private static final long serialVersionUID = 1L;

    private final StopCause stopCause;
    private final String dataOwner;
    private final String reason;
    private final String remedy;

    public StartRefusedException(StopCause stopCause, String reason, String remedy) {
        this(stopCause, reason, remedy, null);
    }

    /** Creates the refusal of an offline command, for which no cause is logged. */
    public StartRefusedException(String reason, String remedy) {
        this(StopCause.UNKNOWN, reason, remedy);
    }

    StartRefusedException(StopCause stopCause, String reason, String remedy, String dataOwner) {
        super(reason + ". Remedy: " + remedy);
        this.stopCause = stopCause;
        this.dataOwner = dataOwner;
        this.reason = reason;
        this.remedy = remedy;
    }

    public String reason() {
        return reason;
    }

    public String remedy() {
        return remedy;
    }

    public StopCause stopCause() {
        return stopCause;
    }

    /** Returns the node ID that the data directory was written with, if it was read. */
    public Optional<String> dataOwner() {
        return Optional.ofNullable(dataOwner);
    }
}
