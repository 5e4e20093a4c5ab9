package io.raftkv.ctl.feature.kv.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.campaign.Fuzzer;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.disk.TextEncodingException;
import java.io.ByteArrayInputStream;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Fuzzes each format that {@code kv import} reads. */
@Tag("seeded")
final class ImportFuzzTest {
    @Test
    void shouldReadOrRejectJson() throws Exception {
        fuzz("JSON imports", Optional.empty(), """
                {"key":"a b","value":"one","revision":7,"ttl_ms":60000,"flags":"1"}
                {"key":"/w==","key_encoding":"base64","value":"/w==","encoding":"base64"}
                """);
    }

    @Test
    void shouldReadOrRejectCsv() throws Exception {
        fuzz(
                "CSV imports",
                Optional.empty(),
                "key,value,encoding,ttl_ms\r\na,\"b,\"\"c\",,60000\nd,/w==,base64,\n",
                "sep=;\nkey;value\na;b\n");
    }

    @Test
    void shouldReadOrRejectEtcdExports() throws Exception {
        fuzz("etcd imports", Optional.of(SourceStoreKind.ETCD), """
                {"header":{"revision":7},"kvs":[{"key":"YQ==","value":"Yg==","mod_revision":7,"lease":5}],"count":1}""");
    }

    @Test
    void shouldReadOrRejectConsulExports() throws Exception {
        fuzz("Consul imports", Optional.of(SourceStoreKind.CONSUL), """
                [{"key":"a","flags":1,"value":"Yg=="},{"key":"b","flags":0,"value":null,"session":"s"}]""");
    }

    private static void fuzz(String name, Optional<SourceStoreKind> store, String... samples) throws Exception {
        ImportFileOptions options =
                new ImportFileOptions(store, KeyTtl.PERMANENT, store.isPresent(), "", false, false, Set.of());
        Fuzzer.of(name, 600, samples).run(CtlException.class, file -> {
            try {
                ImportRecordReader reader = ImportRecordReader.of("file", new ByteArrayInputStream(file), options);
                for (TransferRecord next = reader.next(); next != null; next = reader.next()) {
                    assertThat(next.key()).isNotEmpty();
                }
            } catch (TextEncodingException notUtf8) {
                assertThat(notUtf8).hasMessageContaining("file");
            }
        });
    }
}
