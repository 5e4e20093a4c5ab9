package io.raftkv.ctl.feature.restore.point;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.storage.DirectoryStorage;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the archives of a restore after they have been selected. */
final class RestoreSelectionTest {
    @Test
    void shouldExplainAnArchiveThatWasPrunedAfterItsSelection(@TempDir Path directory) throws IOException {
        DirectoryStorage storage = new DirectoryStorage(new LocalDisk(), directory);
        Repository.init(storage, Optional.empty(), Optional.empty(), Instant.EPOCH);
        Path archive = Files.createFile(directory.resolve("b-20260101T000000Z.tar.gz"));
        RestoreSelection selection = new RestoreSelection(
                List.of(archive),
                RestoreTarget.LATEST,
                Optional.empty(),
                Optional.of(Repository.open(storage)),
                Optional.of(directory.toString()),
                Optional.empty(),
                List.of(),
                Optional.empty());
        selection.fetch();

        Files.delete(archive);

        assertThatThrownBy(selection::fetch)
                .isInstanceOf(CtlException.class)
                .hasMessageContainingAll(archive.toString(), "pruning");
    }
}
