package io.raftkv.ctl;

import io.raftkv.ctl.cli.LeafCommand;
import io.raftkv.ctl.feature.backup.BackupCopyCommand;
import io.raftkv.ctl.feature.backup.BackupCreateCommand;
import io.raftkv.ctl.feature.doctor.DoctorCommand;
import io.raftkv.ctl.feature.status.StatusCommand;
import io.raftkv.ctl.feature.tls.TlsRenewCommand;
import java.util.Map;
import java.util.function.Supplier;

/** Provides the commands that one feature may run on behalf of another. */
final class FeatureCommands {
    static final Map<String, Supplier<LeafCommand>> INSTANCE = Map.of(
            "status", StatusCommand::new,
            "doctor", DoctorCommand::new,
            "backup create", BackupCreateCommand::new,
            "backup copy", BackupCopyCommand::new,
            "tls renew", TlsRenewCommand::new);

    private FeatureCommands() {}
}
