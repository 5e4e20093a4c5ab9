package io.raftkv.tls;

/** A certificate defect's effect on startup and on {@code --validate}. */
public enum CertificateDefectSeverity {
    /** The node does not start. New checks must not use this, or an upgrade could stop a working node. */
    FATAL,
    WARNING,
    /** Not reported, because it is normal for a standalone node, whose clients choose their own CAs and names. */
    IGNORED
}
