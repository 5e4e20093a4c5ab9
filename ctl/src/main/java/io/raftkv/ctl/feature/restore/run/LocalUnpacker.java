package io.raftkv.ctl.feature.restore.run;

import io.raftkv.backup.BackupExtractor;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.RestorePoint;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Unpacks archives on the local machine.
 *
 * @param verified the archives' contents, if they have already been verified
 * @param key the key for encrypted archives
 */
record LocalUnpacker(Optional<RestorePoint> verified, Optional<BackupKey> key) implements Unpacker {
    @Override
    public void unpack(RestoreParameters parameters, Path directory, ProgressListener listener) throws IOException {
        BackupExtractor extractor = new BackupExtractor(new LocalDisk(), key).forDirectStart();
        if (verified.isPresent()) {
            RestorePoint point = parameters.requireSamePoint(verified.get());
            extractor.extract(point, directory, parameters.newCluster(), listener::bytes);
        } else {
            parameters.requireSamePoint(extractor.extract(
                    parameters.archives(), parameters.target(), directory, parameters.newCluster(), listener::bytes));
        }
    }
}
