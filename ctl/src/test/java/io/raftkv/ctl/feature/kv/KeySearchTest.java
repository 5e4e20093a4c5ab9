package io.raftkv.ctl.feature.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.InterceptedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class KeySearchTest {
    @TempDir
    private Path home;

    private InterceptedCluster cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = new InterceptedCluster(home);
        cluster.put("app/a.json", "{}");
        cluster.put("app/db/b.yaml", "port: 1\r\nhost: db1\r\n");
        cluster.put("web/c.yaml", "# host: DB2");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({
        "--match *.yaml,app/db/b.yaml web/c.yaml",
        "--match app/*,app/a.json",
        "--match app/**,app/a.json app/db/b.yaml",
        "--match *.yaml --limit 1,app/db/b.yaml",
        "web/ --match *.yaml,web/c.yaml",
        "--grep ^host:.db1$,app/db/b.yaml",
        "--grep (?i)db --match c*,web/c.yaml",
        "--grep \\r,app/db/b.yaml",
        "--match [!a-b].yaml,web/c.yaml",
        "--match [ab].????,app/a.json app/db/b.yaml",
        "--match app[!-x]a.json,''",
        "'--match {a,c}.*',app/a.json web/c.yaml",
        "--match a\\.json,app/a.json",
        "--match a.jso.,''",
        "--grep absent,''"
    })
    void shouldSearchNamesAndValues(String options, String keys) {
        CtlRun run = cluster.run("kv list " + options);

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(String.join(" ", run.outLines())).isEqualTo(keys);
    }

    @Test
    void shouldShowValuesOnlyIfAsked() {
        assertThat(cluster.run("kv list --grep host -o json").outLines())
                .hasSize(2)
                .noneMatch(line -> line.contains("host"));
        assertThat(cluster.run("kv list --grep DB2 --values -o json").out()).contains("# host: DB2");
        assertThat(cluster.run("kv list --grep DB2 --values").out()).contains("REVISION", "web/c.yaml", "11B");
    }

    @Test
    void shouldPrintMatchesBeforeTheLastPageArrives() {
        IntStream.range(0, 1000).forEach(i -> cluster.put("z" + i, ""));
        cluster.intercept(request -> cluster.fake.node(1).requests().isEmpty()
                ? InterceptedCluster.Fate.SERVED
                : InterceptedCluster.Fate.KILLED_BEFORE);

        CtlRun run = cluster.run("kv list --match *.json");

        assertThat(run.outLines()).containsExactly("app/a.json");
        assertThat(run.code()).isEqualTo(ExitCode.FAILURE);
    }

    @ParameterizedTest
    @CsvSource({
        "--match [,not a valid glob",
        "--grep (,not a valid expression",
        "--match {a,not a valid glob",
        "--grep (x)\\1,invalid escape sequence: \\1",
        "--grep (?=x),unsupported Perl syntax",
        "--grep ((x{1000}){1000}){1000},--grep is too complex",
        "--grep (x{1000}){9},--grep is too complex"
    })
    void shouldExplainAnUnusablePattern(String options, String cause) {

        assertThat(cluster.run("kv list " + options).err()).contains(cause);
    }

    /** A backtracking matcher overflows its stack or never finishes with most of these patterns. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "--grep .*password.*",
                "--grep (.*x){20}$",
                "--grep (x|y)*z",
                "--grep ^(()){990}z",
                "--match *x*x*x*x*x*x*x*x*x*x*x*x*z"
            })
    void shouldSearchWithoutBacktracking(String options) {
        cluster.put("x".repeat(200), "x".repeat(100_000) + "!");

        CtlRun run = cluster.run("kv list x " + options);

        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).isEmpty();
    }

    @Test
    void shouldCompleteTheCommandsAndOptions() {
        assertThat(cluster.setup().run("__complete", "kv", "").outLines()).contains("edit", "copy", "move");
        assertThat(cluster.run("__complete kv list --").outLines()).contains("--match", "--grep");
        assertThat(cluster.run("__complete kv move --").outLines()).contains("--prefix", "--overwrite");
        assertThat(cluster.run("__complete kv import --").outLines()).contains("--prune", "--diff");
    }
}
