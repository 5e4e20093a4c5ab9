package io.raftkv.ctl.feature.restore.cluster;

import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.PassphraseOption;
import io.raftkv.ctl.service.kit.KitFile;
import io.raftkv.ctl.service.kit.RecoveryKit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Identifies the recovery kit of a journaled operation, so that a resumed operation can open it again.
 *
 * @param passphraseFile see {@link PassphraseOption#file}
 * @param rotations see {@link RecoveryKit#rotations}
 */
record KitReference(
        String file, String passphraseFile, long createdMs, Map<String, Long> rotations, List<KitAssignment> nodes) {
    RecoveryKit open(Invocation invocation) throws IOException {
        RecoveryKit kit = new KitFile(Path.of(file))
                .read(() -> PassphraseOption.of(passphraseFile).read(invocation));
        if (kit.createdMs() != createdMs) {
            throw CtlException.refused(
                    file + " is not the kit that this operation started with",
                    "put the original kit back at that path, then resume");
        }
        return kit;
    }
}
