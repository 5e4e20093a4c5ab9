package io.raftkv.ctl.base.journal;

import io.raftkv.campaign.Fuzzer;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.disk.LocalDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fuzzes the journal of an operation. */
@Tag("seeded")
final class JournalFuzzTest {
    @Test
    void shouldReadOrRejectJournals(@TempDir Path directory) throws Exception {
        byte[] golden = Files.readAllBytes(Path.of("src/test/resources/testdata/operation-v1/9f2c.journal"));
        Fuzzer.of("journals", 200, golden)
                .run(
                        CtlException.class,
                        journal -> JournalFile.read(
                                new LocalDisk(), Files.write(directory.resolve("9f2c.journal"), journal)));
    }
}
