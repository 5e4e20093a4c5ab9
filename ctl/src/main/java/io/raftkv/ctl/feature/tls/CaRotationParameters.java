package io.raftkv.ctl.feature.tls;

import io.raftkv.ctl.service.rolling.RollingUpdatePlan;
import java.util.List;

/**
 * The parameters of a CA rotation, as stored in the journal.
 *
 * @param former the SHA-256 of each CA being replaced
 * @param makes whether the new CA still has to be created
 * @param crossSigned whether clients that trust only the old CA accept the new certificates
 * @param clientCertificates whether the nodes request client certificates
 */
record CaRotationParameters(
        RollingUpdatePlan rolling,
        List<String> former,
        boolean makes,
        boolean crossSigned,
        boolean clientCertificates,
        CaRotationStage reach) {
    CaRotationParameters {
        former = List.copyOf(former);
    }
}
