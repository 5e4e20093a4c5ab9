package io.raftkv.ctl;

import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.LeafCommand;
import io.raftkv.ctl.cli.NestedCommands;
import io.raftkv.ctl.feature.backup.create.BackupCreateCommand;
import io.raftkv.ctl.feature.backup.manage.BackupCopyCommand;
import io.raftkv.ctl.feature.doctor.DoctorCommand;
import io.raftkv.ctl.feature.status.StatusCommand;
import io.raftkv.ctl.feature.tls.CaRotationOperation;
import java.io.IOException;

/** Connects {@link NestedCommands} to the features, which must not import each other. */
enum FeatureCommands implements NestedCommands {
    INSTANCE;

    @Override
    public void createBackup(Invocation invocation, NamedRepository repository, boolean incremental)
            throws IOException {
        try (Invocation nested = invocation.nested()) {
            BackupCreateCommand.create(nested, repository, incremental);
        }
    }

    @Override
    public void copyBackup(Invocation invocation, NamedRepository from, NamedRepository to) throws IOException {
        try (Invocation nested = invocation.nested()) {
            BackupCopyCommand.copyLatest(nested, from, to);
        }
    }

    @Override
    public void rotateCa(Invocation invocation, boolean clientsReady) throws IOException {
        try (Invocation nested = invocation.nested()) {
            new CaRotationOperation(nested).execute(clientsReady);
        }
    }

    @Override
    public LeafCommand status() {
        return new StatusCommand();
    }

    @Override
    public LeafCommand doctor(boolean checkHosts) {
        return DoctorCommand.withoutKeys(checkHosts);
    }
}
