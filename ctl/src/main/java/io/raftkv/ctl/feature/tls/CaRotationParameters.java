package io.raftkv.ctl.feature.tls;

import io.raftkv.ctl.service.rolling.RollingUpdate;
import java.util.List;

/**
 * As stored in the journal.
 *
 * @param former the SHA-256 of each CA that is replaced
 * @param makes whether the new CA is still to be made
 * @param crossSigned whether clients that know only the old CA take the new certificates
 * @param clientCertificates whether the nodes ask clients for one
 */
record CaRotationParameters(
        RollingUpdate rolling,
        List<String> former,
        boolean makes,
        boolean crossSigned,
        boolean clientCertificates,
        CaRotationStage reach) {
    CaRotationParameters {
        former = List.copyOf(former);
    }
}
