package io.raftkv.ctl.feature.tls;

/** How far one operation goes. */
enum CaRotationStage {
    /** Clients would not know the new certificates. */
    TRUST,
    /** Clients would be refused once the old CA is forgotten. */
    CERTIFICATES,
    END
}
