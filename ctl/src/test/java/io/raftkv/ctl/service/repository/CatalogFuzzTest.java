package io.raftkv.ctl.service.repository;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.campaign.Fuzzer;
import io.raftkv.ctl.service.repository.catalog.CorruptCatalogException;
import io.raftkv.util.Sha256;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Fuzzes catalog entries, with and without a valid checksum. */
@Tag("seeded")
final class CatalogFuzzTest {
    private static final Path ENTRY =
            Path.of("src/test/resources/testdata/spliced-repository/catalogue/b-20261229T061227Z.json");

    @Test
    void shouldDecodeOrRejectEntries() throws Exception {
        Fuzzer.of("catalog files", 100, Files.readAllBytes(ENTRY))
                .run(CorruptCatalogException.class, file -> CatalogCodec.decode("entry", file));
        Fuzzer.of("catalog entries", 500, Files.readAllLines(ENTRY).get(0))
                .runText(CorruptCatalogException.class, json -> {
                    String file = json + "\nsha256 " + Sha256.of(json.getBytes(UTF_8)) + "\n";
                    CatalogCodec.decode("entry", file.getBytes(UTF_8));
                });
    }
}
