package io.raftkv.ctl.feature.restore.point;

import io.raftkv.backup.ArchiveTrimmer;
import io.raftkv.backup.BackupKey;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.disk.LocalDisk;
import io.raftkv.disk.TemporaryDirectory;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Makes a {@link io.raftkv.ctl.service.repository.catalog.CheaperBase}'s archives contiguous, in files that last until the command ends. */
public record ChainConnector(Invocation invocation, Optional<BackupKey> key) {
    public List<Path> connect(List<Path> archives) throws IOException {
        if (archives.size() == 1) {
            return archives;
        }
        LocalDisk disk = new LocalDisk();
        TemporaryDirectory directory = TemporaryDirectory.create(disk, "raftkv-trim-");
        invocation.onClose(() -> delete(directory));
        return new ArchiveTrimmer(disk, key).connect(archives, directory.path());
    }

    private void delete(TemporaryDirectory directory) {
        try {
            directory.close();
        } catch (IOException e) {
            invocation.warn("cannot delete " + ErrorMessages.of(e));
        }
    }
}
