package io.raftkv.ctl.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.TildeExpander;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.testing.CtlRun;
import java.nio.file.Files;
import java.nio.file.Path;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests mistyped backup locations. A remote address must never be taken for the name of a local directory. */
final class BackupLocationParsingTest {
    @TempDir
    private Path home;

    @ParameterizedTest
    @CsvSource({
        "s3:bucket/x, s3://bucket/x",
        "s3:https://minio:9000/bucket/x, s3://bucket/x?endpoint=https://minio:9000",
        "arn:aws:s3:::bucket/x/, s3://bucket/x",
        "s3:/bucket/x, s3://bucket/x",
        "minio:bucket/x, s3://BUCKET/PREFIX",
        "sftp:/host/x, sftp://USER@HOST/PATH",
        "$HOME/backups, specify a directory",
        "b2:bucket:x, s3://BUCKET/PREFIX",
        "C:\\backups, mount the share",
        "\\\\server\\backups, mount the share",
        "ops@host:/srv/x, sftp://ops@host/srv/x"
    })
    void shouldSuggestValidAddressSyntax(String typed, String suggestion) {
        assertThatThrownBy(() -> RepositoryOption.address(typed))
                .asInstanceOf(InstanceOfAssertFactories.type(CtlException.class))
                .satisfies(refused -> assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE))
                .satisfies(refused -> assertThat(refused.remedy().orElse("")).contains(suggestion));
    }

    @Test
    void shouldStripWhitespaceAndQuotesFromAddress() {
        assertThat(RepositoryOption.address(" s3://bucket/x ").text()).isEqualTo("s3://bucket/x");
        assertThat(RepositoryOption.address("\"/srv/x\"\r").text()).isEqualTo("/srv/x");
    }

    @Test
    void shouldExpandTildeToHomeDirectory() throws Exception {
        String real = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));

        assertThat(TildeExpander.of("~/no such directory/x")).isEqualTo(Path.of(real, "no such directory/x"));
        assertThat(TildeExpander.of("~other/x")).isEqualTo(Path.of("~other/x"));
        assertThat(TildeExpander.of("a~/x")).isEqualTo(Path.of("a~/x"));
    }

    @Test
    void shouldRejectTargetThatIsNotMeantAsAFile() throws Exception {
        CtlRun.with(home).run("repo", "init", home.resolve("repo").toString(), "--name", "main");

        for (String target : new String[] {"main", "s3://bucket/x", "s3:bucket/x", "ops@host:x.tar.gz"}) {
            CtlRun run = CtlRun.with(home).endpoints("http://127.0.0.1:1").run("backup", "create", "--to", target);

            assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.USAGE);
            assertThat(run.err()).contains("is a repository, not a file", "--repo " + target);
        }
        CtlRun run =
                CtlRun.with(home).endpoints("http://127.0.0.1:1").run("backup", "create", home.resolve("none") + "/");
        assertThat(run.err()).contains("there is no directory", "mkdir");
        assertThat(Files.exists(home.resolve("none"))).isFalse();
    }
}
