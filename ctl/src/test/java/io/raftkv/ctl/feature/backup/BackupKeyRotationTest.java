package io.raftkv.ctl.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.ctl.testing.FakeCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code repo key rotate}, and {@code backup copy} between repositories with different keys. */
final class BackupKeyRotationTest {
    @TempDir
    private Path home;

    private FakeCluster cluster;
    private String oldBackup;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.of(1);
        cluster.node(1).applied(100);
        DataDirectoryFixture.create(home.resolve("data"), 60, 100);
        cluster.node(1).backupOf(home.resolve("data"), 60);
        succeed("context add prod --endpoints " + cluster.endpoints());
        succeed("repo init @/main --name main --encrypt --key-file @/key");
        Files.copy(home.resolve("key"), home.resolve("old.key"));
        oldBackup = backUp();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** Runs a command line in which {@code @} stands for the test's directory. */
    private CtlRun expect(ExitCode code, String line) {
        CtlRun run = CtlRun.with(home)
                .environment("RAFTKV_AGENT", "/none")
                .run(Stream.of(line.split(" "))
                        .map(word -> word.replace("@", home.toString()))
                        .toArray(String[]::new));
        assertThat(run.code()).as("%s: %s%s", line, run.out(), run.err()).isEqualTo(code);
        return run;
    }

    private String succeed(String line) {
        return expect(ExitCode.OK, line).out();
    }

    private String backUp() {
        return succeed("backup create --repo main -o name").strip();
    }

    @Test
    void shouldReencryptCopiesAndSkipThemOnTheNextRun() {
        succeed("repo init @/second --encrypt --key-file @/second.key");
        assertThat(expect(ExitCode.KEY_NEEDED, "backup copy --to @/second").err())
                .contains("--to-key-file");

        String copy = "backup copy --to @/second --to-key-file @/second.key";
        succeed(copy);

        succeed("backup verify latest --read-data --repo @/second --key-file @/second.key");
        expect(ExitCode.KEY_NEEDED, "backup verify latest --read-data --repo @/second --key-file @/old.key");
        assertThat(succeed(copy)).contains("already had " + oldBackup);
    }

    @Test
    void shouldEncryptButNeverDecryptCopies() {
        succeed("repo init @/plain");
        expect(ExitCode.KEY_NEEDED, "backup copy --to @/plain");

        succeed("backup create --repo @/plain");
        succeed("repo init @/second --name second --encrypt --key-file @/second.key");
        succeed("backup copy --repo @/plain --to second");

        succeed("backup verify latest --read-data --repo second");
    }

    @Test
    void shouldNotPublishTheCopyOfACorruptArchive() throws IOException {
        succeed("repo init @/second --name second --encrypt --key-file @/second.key");
        Path archive = home.resolve("main/" + oldBackup + ".tar.gz.enc");
        byte[] bytes = Files.readAllBytes(archive);
        bytes[bytes.length / 2] ^= 1;
        Files.write(archive, bytes);

        expect(ExitCode.DAMAGED, "backup copy --repo main --to second");

        assertThat(succeed("backup list --repo second -o name")).isEmpty();
    }

    @Test
    void shouldLockTheOldKeyOutOfNewBackupsAndKeepOldBackupsReadable() throws IOException {
        Files.copy(home.resolve("key"), home.resolve("second.key"));
        succeed("repo init @/second --name second --encrypt --key-file @/second.key");

        succeed("repo key rotate --repo main --yes");
        String newBackup = backUp();
        succeed("backup copy --all --repo main --to second");

        Path printout =
                Files.writeString(Files.createTempFile(home, "paper", ""), succeed("repo key show --repo main"));
        for (String repository : List.of(" --repo main", " --repo second")) {
            succeed("backup verify --read-data " + oldBackup + repository);
            succeed("backup verify --read-data " + newBackup + repository);
            succeed("repo key check " + printout + repository);
            expect(ExitCode.KEY_NEEDED, "backup verify --read-data --key-file @/old.key " + newBackup + repository);
            expect(ExitCode.KEY_NEEDED, "backup create --key-file @/old.key" + repository);
        }
        // Keeps only the new key, which cannot decrypt the old backup.
        Files.write(printout, Files.readAllLines(printout).subList(0, 5));
        assertThat(expect(ExitCode.KEY_NEEDED, "repo key check --repo main " + printout)
                        .err())
                .contains(oldBackup);
    }

    @Test
    void shouldRefuseToCopyToAReplacedKeyUntilTheRotationIsFinished() {
        succeed("repo init @/unnamed --encrypt --key-file @/key");
        String keyId = succeed("repo key rotate --repo main --yes -o name");

        assertThat(expect(ExitCode.KEY_NEEDED, "backup copy --to @/unnamed --to-key-file @/old.key")
                        .err())
                .contains("repo key rotate");

        assertThat(succeed("repo key rotate --repo @/unnamed --key-file @/key --yes -o name"))
                .isEqualTo(keyId);
        succeed("backup copy --to @/unnamed --to-key-file @/key");
        expect(ExitCode.KEY_NEEDED, "backup verify latest --read-data --repo @/unnamed --key-file @/old.key");
    }
}
