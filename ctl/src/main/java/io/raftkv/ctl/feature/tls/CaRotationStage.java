package io.raftkv.ctl.feature.tls;

/** The last stage of a CA rotation that one operation performs. */
enum CaRotationStage {
    /** Stop after distributing the new CA, because clients would not trust its certificates. */
    TRUST,
    /** Stop after issuing the certificates, because clients would be rejected once the old CA is removed. */
    CERTIFICATES,
    END
}
