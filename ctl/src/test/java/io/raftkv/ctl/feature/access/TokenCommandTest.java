package io.raftkv.ctl.feature.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.api.access.TokenSecretFormat;
import io.raftkv.ctl.base.context.StagedSecretFile;
import io.raftkv.ctl.testing.CtlRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the parts of the token commands that need no agent, such as argument validation and token files. */
final class TokenCommandTest {
    @TempDir
    private Path home;

    private CtlRun run(String... arguments) {
        return CtlRun.with(home).endpoints("http://127.0.0.1:1").run(arguments);
    }

    @ParameterizedTest
    @CsvSource({
        "--write=, for all keys: --role write",
        "--read=*, for all keys: --role read",
        "--read=app/*, --read app/",
        "--role=root, 'monitor, read, write, backup or admin'",
        "--expires=1y, specify the token's permissions"
    })
    void shouldRejectMisleadingGrants(String option, String advice) {
        CtlRun run = run("token", "create", "app", option);

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains(advice);
    }

    @ParameterizedTest
    @CsvSource({
        "never, with no expiration",
        "Never, with no expiration",
        "2y, until 2",
        "1 year, until 2",
        "12w, until 2"
    })
    void shouldAcceptHumanReadableTtls(String ttl, String expectedExpiry) {
        assertThat(run("token", "create", "app", "--role", "Read", "--expires", ttl, "--dry-run")
                        .out())
                .contains("grant read, " + expectedExpiry);
    }

    @Test
    void shouldNeitherSendNorLogSecretPassedAsName() throws IOException {
        String secret = TokenSecretFormat.random();

        CtlRun run = run("token", "revoke", secret, "--yes");

        assertThat(run.err()).contains("specify the token's name").doesNotContain(secret);
        assertThat(run("audit", "list", "--local", "-o", "json").out())
                .contains("revoke")
                .doesNotContain(secret);
    }

    @Test
    void shouldDetectTruncatedToken() throws IOException {
        Path file = Files.writeString(
                home.resolve("token"), TokenSecretFormat.random().substring(0, 40) + "\r\n");

        assertThat(run("whoami", "--token-file", file.toString()).err())
                .contains("it may have been truncated when it was copied");
    }

    @Test
    void shouldReplaceTokenFileOnlyAfterClusterStoresSecretAndKeepItsMode() throws IOException {
        Path file = Files.writeString(Files.createDirectory(home.resolve("app")).resolve("token"), "old");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));

        StagedSecretFile.prepare(file, "refused").close();
        assertThat(file).hasContent("old");

        try (StagedSecretFile next = StagedSecretFile.prepare(file, "new")) {
            next.commit();
        }
        assertThat(file).hasContent("new");
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
        assertThat(file.getParent().toFile().list()).containsExactly("token");
    }

    @Test
    void shouldWarnAboutACommaSeparatedListOfPrefixes() {
        assertThat(run("token", "create", "app", "--read", "a/,b/", "--dry-run").err())
                .contains("a comma does not separate prefixes");
    }

    @ParameterizedTest
    @CsvSource({"--expires=1y", "--out=-"})
    void shouldRejectOutAndExpiresOptionsForACertificateToken(String option) {
        CtlRun run = run("token", "create", "app", "--role=read", "--certificate", option, "--dry-run");

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("omit --out and --expires");
    }
}
