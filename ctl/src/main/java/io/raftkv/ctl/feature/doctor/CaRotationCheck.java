package io.raftkv.ctl.feature.doctor;

import static io.raftkv.ctl.base.remedy.ActionKind.ROLLING;

import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.output.UncheckedIo;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.credentials.CertificateAuthority;
import java.util.List;

/** Reports a CA rotation that is paused or was abandoned. Only the machine that began it has the new CA's key. */
final class CaRotationCheck {
    private CaRotationCheck() {}

    static List<DoctorFinding> of(Invocation invocation) {
        if (!invocation.context().hasHostAccess()
                || !UncheckedIo.get(() -> invocation.certificates().isRotating())) {
            return List.of();
        }
        return List.of(DoctorFinding.warning(
                        FindingCode.ROTATION_UNFINISHED,
                        null,
                        "the CA rotation that this machine has begun is not finished",
                        "nodes may still use and trust the old CA",
                        ROLLING.run(CertificateAuthority.ROTATE_COMMAND))
                .withPage("certificates"));
    }
}
