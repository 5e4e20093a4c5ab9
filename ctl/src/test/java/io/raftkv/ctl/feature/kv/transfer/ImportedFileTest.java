package io.raftkv.ctl.feature.kv.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Role;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests {@code kv import} and {@code kv put} with real-world input. Each input must either give the same result as its
 * canonical form or produce a message that explains the problem.
 */
final class ImportedFileTest {
    @TempDir
    private Path home;

    private FakeCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.of(1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private CtlRun run(String... arguments) {
        return CtlRun.with(home).endpoints(cluster.endpoints()).run(arguments);
    }

    private CtlRun runWithStdin(String input, String... arguments) {
        return CtlRun.with(home).endpoints(cluster.endpoints()).input(input).run(arguments);
    }

    private static String input(String name) throws Exception {
        return Path.of(ImportedFileTest.class.getResource("/inputs/" + name).toURI())
                .toString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"09-bom.ndjson", "11-jq-pretty.ndjson", "12-array.json"})
    void shouldReadJsonInAnyLayout(String name) throws Exception {
        CtlRun run = run("kv", "import", input(name));

        assertThat(run.err()).isEmpty();
        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(cluster.value("a")).isEqualTo("1");
        assertThat(cluster.keyCount()).isEqualTo(name.endsWith(".json") ? 2 : 1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            sep=;\\r\\nkey;value\\r\\na;1\\r\\n                                         | 1
            key, value\\na, "1"\\n                                                     | 1
            key,value\\na,1\\n,\\n ,\\n                                                 | 1
            [{"key": "a", "value": "MQ==", "Encoding": "base64"}]                     | 1
            [{"key": "a", "value": "1", "encoding": "UTF-8"}]                         | 1
            [{"Key": "a", "Value": "1"}]                                              | 1
            [{"Key": "a", "Value": "MQ==", "Encoding": "base64"}]                     | 1
            [{"key": "a", "value": "MQ\\\\n==\\\\n", "encoding": "base64"}]                 | 1
            [{"LockIndex":0,"Key":"a","Flags":0,"Value":"MQ==","CreateIndex":1,"ModifyIndex":1}] | 1
            [{"LockIndex":0,"Key":"a","Flags":0,"Value":null,"CreateIndex":1,"ModifyIndex":1}]   | ``
            """)
    void shouldReadRecordsReformattedByOtherTools(String text, String value) throws Exception {
        CtlRun run = runWithStdin(text.translateEscapes(), "kv", "import");

        assertThat(run.err()).isEmpty();
        assertThat(cluster.value("a")).isEqualTo(value);
        assertThat(cluster.keyCount()).isEqualTo(1);
    }

    @Test
    void shouldReportUnknownColumnAndDuplicateKey() {
        assertThat(runWithStdin("key,value,note\na,1,x\n", "kv", "import").err())
                .contains("unknown column 'note'");
        assertThat(runWithStdin("key,value\nport,1\nb,2\nport,3\n", "kv", "import")
                        .err())
                .contains("duplicate key port: stdin:2 and stdin:4");
    }

    @Test
    void shouldWarnAboutSuspiciousInput() {
        assertThat(runWithStdin("key,value\na,1\nb, 2\n", "kv", "import").err()).contains("spaces around", "stdin:3");
        assertThat(cluster.value("b")).isEqualTo(" 2");
        assertThat(runWithStdin("key,value\n", "kv", "import").err()).contains("stdin has no keys");
    }

    @Test
    void shouldWarnAboutEditorTempFilesInDryRun() throws Exception {
        Path tree = Files.createDirectory(home.resolve("tree"));
        for (String name : List.of("a", "a~", "#a#", "._a", ".DS_Store")) {
            Files.writeString(tree.resolve(name), "1");
        }

        CtlRun plan = run("kv", "import", "--dir", tree.toString(), "--dry-run");

        assertThat(plan.out()).contains("1 files");
        assertThat(plan.err()).contains("skipped a~", "skipped #a#", "skipped ._a", "skipped .DS_Store");
        assertThat(run("kv", "import", "--dir", tree.toString(), "--include", "*.POM")
                        .err())
                .contains("matches *.POM");
    }

    /** The input file is real output from etcdctl 3.4. */
    @Test
    void shouldImportEtcdExport() throws Exception {
        CtlRun run = run("kv", "import", input("17-etcd.json"), "--drop-ttl");

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).contains("imported 4 keys");
        assertThat(run.err()).isEmpty();
        assertThat(cluster.value("/a/b/")).isEqualTo("hello");
        assertThat(cluster.value("empty")).isEmpty();
        CtlRun binary = run("kv", "get", "--key-base64", "a/4=", "-o", "json");
        assertThat(binary.out()).contains("\"Ymlu/wAK\"").contains("base64");
    }

    @Test
    void shouldImportEtcdExportSavedByPowerShell() throws Exception {
        byte[] text = Files.readString(Path.of(input("17-etcd.json"))).getBytes(StandardCharsets.UTF_16LE);
        Path file = home.resolve("saved.json");
        Files.write(file, new byte[] {(byte) 0xFF, (byte) 0xFE});
        Files.write(file, text, StandardOpenOption.APPEND);

        assertThat(run("kv", "import", file.toString(), "--skip-leased").code()).isEqualTo(ExitCode.OK);
        assertThat(cluster.value("/a/b/")).isEqualTo("hello");
    }

    @Test
    void shouldRejectTruncatedExportWithoutWriting() throws Exception {
        String whole = Files.readString(Path.of(input("17-etcd.json"))).strip();
        for (String end : List.of("\"version\":1}", "\"version\":1},", "\"aGVs", "]", "4")) {
            String truncated = whole.substring(0, whole.lastIndexOf(end) + end.length());

            CtlRun run = runWithStdin(truncated, "kv", "import");

            assertThat(run.code()).as(truncated).isEqualTo(ExitCode.USAGE);
            assertThat(run.err()).contains("not JSON").contains("the file may be incomplete");
            assertThat(cluster.keyCount()).isZero();
        }
    }

    @Test
    void shouldDetectEtcdExportWithMissingKeysOrValues() {
        String header = "{\"header\":{\"revision\":5},\"kvs\":[";
        String key = "{\"key\":\"YQ==\",\"mod_revision\":2%s}";

        CtlRun limitedExport = runWithStdin(
                header + String.format(key, ",\"value\":\"MQ==\"") + "],\"more\":true,\"count\":7}", "kv", "import");
        CtlRun withoutValues = runWithStdin(header + String.format(key, "") + "],\"count\":1}", "kv", "import");

        assertThat(limitedExport.err()).contains("6 keys are missing from the export, which was created with --limit");
        assertThat(withoutValues.err())
                .contains("no key has a value; the export may have been created with etcdctl get --keys-only");
        assertThat(limitedExport.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(cluster.keyCount()).isZero();
    }

    @Test
    void shouldAcceptEmptyEtcdExport() {
        CtlRun run = runWithStdin("{\"header\":{\"cluster_id\":1,\"revision\":1}}", "kv", "import");

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).contains("imported 0 keys");
    }

    @Test
    void shouldImportConsulExport() throws Exception {
        cluster.enableConsul();
        CtlRun run = run("kv", "import", "--from=consul", input("18-consul.json"));

        assertThat(run.err()).isEmpty();
        assertThat(cluster.flags("app/greeting")).isEqualTo(42);
        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(cluster.value("app/")).isEmpty();
        assertThat(cluster.value("app/greeting")).isEqualTo("hello");
        assertThat(run("kv", "get", "app/logo", "-o", "json").out()).contains("iVBORwA=");
    }

    /** An export whose values were already decoded looks almost the same as one with Base64 values. */
    @Test
    void shouldRequireExplicitFormatWhenValueEncodingIsAmbiguous() throws Exception {
        cluster.enableConsul();
        CtlRun ambiguous = run("kv", "import", input("18-consul.json"));

        assertThat(ambiguous.code()).isEqualTo(ExitCode.USAGE);
        assertThat(ambiguous.err())
                .contains("--from=consul to decode the values, or --from=raftkv to import them unchanged");
        assertThat(cluster.keyCount()).isZero();

        run("kv", "import", input("18-consul.json"), "--from=raftkv");
        assertThat(cluster.value("app/greeting")).isEqualTo("aGVsbG8=");

        String decoded =
                "[{\"key\":\"a\",\"flags\":0,\"value\":\"word\"},{\"key\":\"b\",\"flags\":0,\"value\":\"hello\"}]";
        assertThat(runWithStdin(decoded, "kv", "import").err()).isEmpty();
        assertThat(cluster.value("a")).isEqualTo("word");
    }

    @Test
    void shouldNotDecodeTextThatResemblesBase64() {
        assertThat(runWithStdin("{\"key\":\"a\",\"value\":\"aGVsbG8=\"}", "kv", "import")
                        .err())
                .isEmpty();
        assertThat(cluster.value("a")).isEqualTo("aGVsbG8=");
    }

    @ParameterizedTest
    @ValueSource(strings = {",", ";", "\t"})
    void shouldReadCsvOfSpreadsheets(String separator) throws Exception {
        String rows = "\uFEFFkey,value,\r\na,1,\r\nb,\"say \"\"x, y; z\"\"\r\nand go\",\r\n\r\n";
        String text = rows.replaceAll(",(?! )", separator);

        CtlRun run =
                CtlRun.with(home).endpoints(cluster.endpoints()).input(text).run("kv", "import");

        assertThat(run.err()).isEmpty();
        assertThat(cluster.value("a")).isEqualTo("1");
        assertThat(cluster.value("b")).isEqualTo("say \"x, y; z\"\r\nand go");
        assertThat(cluster.keyCount()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            \\nkey,value\\na,"1\\n2"\\n\\nb,"3\\n4 | stdin:6: not CSV: Missing closing quote
            key,value\\r\\na,"1"2\\r\\n            | stdin:2: not CSV: Unexpected character
            key,value\\n\\n"a\\n",1,2\\n           | stdin:3: 3 cells
            key,value\\na, "1"\\n                 | stdin:2: a space precedes
            """)
    void shouldNameTheLineOfInvalidCsv(String text, String problem) {
        CtlRun run = runWithStdin(text.translateEscapes(), "kv", "import");

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains(problem);
        assertThat(cluster.keyCount()).isZero();
    }

    @Test
    void shouldWriteNothingWhenTheLastLineIsBad() throws Exception {
        CtlRun run = run("kv", "import", input("02-bad-last-line.ndjson"));

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("02-bad-last-line.ndjson:1002: the value 1 is not a string");
        assertThat(cluster.keyCount()).isZero();
    }

    @Test
    void shouldReportNonUtf8LineEvenInDryRun() throws Exception {
        CtlRun run = run("kv", "import", input("01-cp1252.ndjson"), "--dry-run");

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("01-cp1252.ndjson: line 1 is not UTF-8");
    }

    @Test
    void shouldRejectNonUtf8FileNamesThatCouldCollide() throws Exception {
        Process tar = new ProcessBuilder("tar", "-xf", input("03-latin1-names.tar"), "-C", home.toString())
                .inheritIO()
                .start();
        assertThat(tar.waitFor()).isZero();

        CtlRun run = run("kv", "import", "--dir", home.resolve("t").toString());

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).containsPattern("the file name pr\\\\xe[89] is not UTF-8");
        assertThat(cluster.keyCount()).isZero();
    }

    @Test
    void shouldFollowSymlinkGivenAsArgument() throws Exception {
        Path tree = Files.createDirectory(home.resolve("tree"));
        Files.writeString(tree.resolve("größe"), "1");
        Path link = Files.createSymbolicLink(home.resolve("link"), tree);

        run("kv", "import", "--dir", link.toString());

        assertThat(cluster.value("größe")).isEqualTo("1");
    }

    @Test
    void shouldSuggestDirOptionForDirectory() {
        CtlRun run = run("kv", "import", home.toString());

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains(home + " is a directory").contains("--dir " + home);
    }

    @Test
    void shouldReportKeysWrittenWhenImportFails() {
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i <= 200; i++) {
            // The first key is repeated, which makes the import write all earlier keys before it fails.
            lines.append("{\"key\":\"").append(i % 200).append("\",\"value\":\"1\"}\n");
        }
        // The fake agent fails any batch with this key.
        lines.append("{\"key\":\"lost\",\"value\":\"1\"}\n");

        CtlRun run = CtlRun.with(home)
                .endpoints(cluster.endpoints())
                .input(lines.toString())
                .run("kv", "import");

        assertThat(run.code()).isEqualTo(ExitCode.PARTIAL);
        assertThat(run.err()).contains("the import stopped after 200 keys: ");
    }

    @Test
    void shouldRejectEmptyStdinAsValue() {
        CtlRun run = run("kv", "put", "k");

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("standard input is empty");
        assertThat(run("kv", "put", "k", "").code()).isEqualTo(ExitCode.OK);
    }

    @Test
    void shouldSuggestDelimiterForValueWithLeadingDash() {
        assertThat(run("kv", "put", "k", "-abc").err()).contains("raftkvctl kv put KEY -- VALUE");
        assertThat(run("kv", "put", "k", "-v").err()).contains("raftkvctl kv put KEY -- VALUE");
        assertThat(run("kv", "put", "k", "--", "-abc").code()).isEqualTo(ExitCode.OK);
        assertThat(cluster.value("k")).isEqualTo("-abc");
    }

    @ParameterizedTest
    @ValueSource(strings = {"3600000.0", "3.6E+06"})
    void shouldAcceptAWholeTtlInFloatingPointNotation(String ttl) {
        runWithStdin("key,value,ttl_ms\na,1," + ttl + "\nb,2,\n", "kv", "import");

        assertThat(cluster.life("a")).isEqualTo(new KeyTtl.Timed(3_600_000));
        assertThat(cluster.life("b")).isEqualTo(KeyTtl.PERMANENT);
        assertThat(runWithStdin("key;value;ttl_ms\nc;1;60.000\n", "kv", "import")
                        .code())
                .isEqualTo(ExitCode.USAGE);
    }

    @Test
    void shouldRefuseAnUnknownTtlFieldAndReportOtherUnknownFields() {
        String record = "{\"key\":\"a\",\"value\":\"1\",\"%s\":9000}";

        for (String field : List.of("ttlMs", "ttl_seconds", "leaseTTL", "Expires")) {
            assertThat(runWithStdin(record.formatted(field), "kv", "import").err())
                    .contains(field, "ttl_ms", "--drop-ttl");
        }
        assertThat(cluster.keyCount()).isZero();
        assertThat(runWithStdin(record.formatted("throttle"), "kv", "import").err())
                .contains("not imported: throttle");
        assertThat(cluster.value("a")).isEqualTo("1");
    }

    @Test
    void shouldRefuseAKeyNameThatConsulDamaged() {
        String export = "[{\"key\":\"a\\uFFFD\",\"flags\":0,\"value\":\"MQ==\"}]";

        assertThat(runWithStdin(export, "kv", "import", "--from=consul").err())
                .contains("U+FFFD", "--accept-incomplete");
        assertThat(cluster.keyCount()).isZero();
    }

    @Test
    void shouldFollowLinksInTheTreeAndSkipOthersOnlyIfAsked() throws Exception {
        Path tree = Files.createDirectory(home.resolve("tree"));
        Files.createSymbolicLink(tree.resolve("inside"), Files.writeString(tree.resolve("a"), "1"));
        Path outside =
                Files.createSymbolicLink(tree.resolve("outside"), Files.writeString(home.resolve("secret"), "2"));

        assertThat(run("kv", "import", "--dir", tree.toString()).err()).contains("is outside", "--accept-incomplete");
        assertThat(cluster.keyCount()).isZero();
        assertThat(run("kv", "import", "--dir", tree.toString(), "--accept-incomplete")
                        .err())
                .contains("skipped outside");
        assertThat(cluster.value("outside")).isNull();
        assertThat(cluster.value("inside")).isEqualTo("1");

        Files.delete(outside);
        assertThat(run("kv", "import", "--dir", tree.toString()).out()).startsWith("imported 2 keys");
    }

    @Test
    void shouldRecognizeEtcdRecordsWithAnOmittedValue() {
        String records =
                "[{\"key\":\"YQ==\",\"mod_revision\":2,\"value\":\"MQ==\"},{\"key\":\"Yg==\",\"mod_revision\":3}]";

        assertThat(runWithStdin(records, "kv", "import").err()).contains("--from=etcd to decode the values");
        assertThat(runWithStdin(records, "kv", "import", "--from=etcd").err()).isEmpty();
        assertThat(cluster.value("a")).isEqualTo("1");
        assertThat(cluster.value("b")).isEmpty();
    }

    @Test
    void shouldNameTheExpectedFormatForAnEtcdSnapshot() throws Exception {
        Path file = Files.write(
                home.resolve("snapshot.db"),
                HexFormat.of().parseHex("00000000000000000400000000000000edda0ced02000000"));

        assertThat(run("kv", "import", file.toString()).err()).contains("snapshot.db", "CSV", "etcdctl get");
    }

    @Test
    void shouldCheckTheClustersSizeLimitsInADryRun() {
        String rows = "key,value\nbig," + "x".repeat(1_400_000);

        CtlRun refused = runWithStdin(rows, "kv", "import", "--dry-run");
        assertThat(refused.code()).isEqualTo(ExitCode.PARTIAL);
        assertThat(refused.err())
                .contains("the value of big has 1400000 bytes, but limits.max_request_size is 1048576");

        cluster.node(1).limits(null);
        cluster.node(1).configure("limits.max_request_size", "2MiB", "file", false);
        assertThat(runWithStdin(rows, "kv", "import", "--dry-run").code()).isEqualTo(ExitCode.OK);

        cluster.records().caller("ci", Role.MONITOR);
        CtlRun unconfirmed = runWithStdin(rows, "kv", "import", "--dry-run");
        assertThat(unconfirmed.code()).isEqualTo(ExitCode.OK);
        assertThat(unconfirmed.err()).contains("1048576 by default");
    }

    @Test
    void shouldExplainALimitOfTheJsonParser() {
        assertThat(runWithStdin("{\"key\":" + "[".repeat(2000), "kv", "import").err())
                .contains("stdin:1: the record is too large");
    }

    @Test
    void shouldRequireAnOptionIfAllValuesAreEmpty() {
        String export = "{\"header\":{},\"kvs\":[{\"key\":\"YQ==\",\"mod_revision\":2}],\"count\":1}";

        CtlRun refused = runWithStdin(export, "kv", "import", "--from=etcd");

        assertThat(refused.code()).isEqualTo(ExitCode.USAGE);
        assertThat(refused.err()).contains("--keys-only", "add --allow-empty-values");
        assertThat(cluster.keyCount()).isZero();
        assertThat(runWithStdin(export, "kv", "import", "--allow-empty-values").code())
                .isEqualTo(ExitCode.OK);
        assertThat(cluster.value("a")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"etcd, etcdctl get", "consul, consul kv export"})
    void shouldRefuseTheEmptyFileOfAFailedExport(String store, String advice) {
        CtlRun run = runWithStdin("", "kv", "import", "--from", store);

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("stdin is empty", advice);
    }

    @ParameterizedTest
    @CsvSource({"meta.json, -czf, consul kv export", "meta.json, -cf, consul kv export", "other, -czf, restore keys"})
    void shouldNameTheExpectedFormatForAnArchive(String firstFile, String tarOptions, String advice) throws Exception {
        Files.writeString(home.resolve(firstFile), "{}");
        Process tar = new ProcessBuilder("tar", tarOptions, "backup.snap", firstFile)
                .directory(home.toFile())
                .start();
        assertThat(tar.waitFor()).isZero();

        CtlRun run =
                run("kv", "import", "--from=consul", home.resolve("backup.snap").toString());

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains(advice);
    }

    @Test
    void shouldReadAnEtcdResponseWithItsFieldsInAnyOrder() throws Exception {
        CtlRun reordered = run("kv", "import", input("37-etcd-fields-reordered.json"));
        CtlRun limited = runWithStdin(
                "{\"more\":true,\"count\":3,\"kvs\":[{\"mod_revision\":2,\"value\":\"dg==\",\"key\":\"bA==\"}],\"header\":{}}",
                "kv",
                "import",
                "-");

        assertThat(reordered.code()).as(reordered.err()).isEqualTo(ExitCode.OK);
        assertThat(cluster.value("k")).isEqualTo("v");
        assertThat(limited.err()).contains("2 keys are missing from the export");
    }
}
