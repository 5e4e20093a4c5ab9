package io.raftkv.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.Role;
import io.raftkv.api.access.TokenSecretFormat;
import io.raftkv.backup.BackupKey;
import io.raftkv.ctl.base.context.StagedSecretFile;
import io.raftkv.ctl.base.journal.JournalRecord;
import io.raftkv.ctl.base.journal.JournalRetention;
import io.raftkv.ctl.base.journal.LockedOperation;
import io.raftkv.ctl.base.journal.OperationStore;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.service.credentials.CertificateAuthority;
import io.raftkv.ctl.service.credentials.LocalCaRotator;
import io.raftkv.ctl.service.kit.KitFile;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.storage.DirectoryStorage;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.ctl.testing.NoOpStep;
import io.raftkv.ctl.testing.power.PowerCuts;
import io.raftkv.ctl.testing.power.RecordedProcess;
import io.raftkv.disk.LocalDisk;
import io.raftkv.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that whatever {@code raftkvctl} reports as written survives a power failure, and that an interrupted write
 * leaves a usable state. In a command line, {@code ~} is the home directory, which is on the simulated disk.
 */
@Tag("slow")
final class PowerFailureTest {
    private static final String GOLDEN_KIT = "src/test/resources/testdata/kit-v1/prod.kit";
    private static final String PASSPHRASE = "caf\u00e9 horse battery staple";
    private static final String INIT = "repo init ~/backups/prod/main --name main --encrypt --key-file ~/keys/prod/key";

    private static RecordedProcess process;

    @TempDir
    private Path home;

    @TempDir
    private Path otherDisk;

    private FakeCluster cluster;

    @BeforeAll
    static void startProcess() throws IOException {
        process = new RecordedProcess();
    }

    @AfterAll
    static void stopProcess() {
        process.close();
    }

    @BeforeEach
    void startCluster() throws IOException {
        cluster = FakeCluster.of(1);
        cluster.node(1).backupOf(otherDisk.resolve("data"), 60);
        appendLogUpTo(100);
    }

    @AfterEach
    void stopCluster() {
        cluster.close();
    }

    @Test
    void shouldNeverCreateARepositoryWithoutItsKey() throws IOException {
        record(INIT)
                .atEveryStep(() -> {
                    if (Repository.existsIn(DirectoryStorage.of(home.resolve("backups/prod/main")))) {
                        succeed("repo key check ~/keys/prod/key --repo ~/backups/prod/main");
                    } else {
                        succeed(INIT);
                    }
                })
                .withEachFsyncFailing("spare-room");
    }

    /** In a whole command, the fsync of a later file would hide a missing fsync. */
    @Test
    void shouldMakeASingleNewFileOfARepositoryDurable() throws IOException {
        String repository = home.toString();

        record(() -> DirectoryStorage.of(Path.of(repository)).create("marker", new byte[] {1}))
                .atEveryStep(() -> {});
    }

    @Test
    void shouldReplaceABackupFileOnlyWithAWholeBackup() throws IOException {
        addContext();
        succeed("backup create ~/prod.tar.gz");
        appendLogUpTo(130);

        record("backup create ~/prod.tar.gz --yes")
                .atEveryStep(() -> succeed("backup verify ~/prod.tar.gz --read-data"))
                .withEachFsyncFailing();
    }

    @Test
    void shouldListOnlyWholeBackupsWhileAChainIsWrittenAndCopied() throws IOException {
        addContext();
        succeed(INIT);

        record("backup create --repo main").atEveryStep(() -> verifyBackups("main"));
        appendLogUpTo(130);
        record("backup create --repo main --incremental")
                .atEveryStep(() -> assertThat(verifyBackups("main")).isNotEmpty())
                .withEachFsyncFailing("last-run.json");
        succeed("repo init ~/offsite --name offsite --encrypt --key-file ~/keys/prod/key");
        record("backup copy --all --repo main --to offsite").atEveryStep(() -> verifyBackups("offsite"));

        assertThat(verifyBackups("offsite")).hasSize(2);
    }

    @Test
    void shouldKeepTheRetainedBackupWhilePruning() throws IOException {
        addContext();
        succeed(INIT);
        succeed("backup create --repo main");
        appendLogUpTo(130);
        String newest = succeed("backup create --repo main -o name").out().strip();

        record("backup prune --repo main --keep-last 1 --yes")
                .atEveryStep(() -> assertThat(verifyBackups("main")).contains(newest), "catalogue/");

        assertThat(verifyBackups("main")).containsExactly(newest);
    }

    @Test
    void shouldKeepOldBackupsReadableAndNewBackupsPossibleDuringAKeyRotation() throws IOException {
        addContext();
        succeed(INIT);
        succeed("backup create --repo main");
        String oldKey = BackupKey.read(home.resolve("keys/prod/key")).id();

        record("repo key rotate --repo main --yes").atEveryStep(() -> {
            assertThat(verifyBackups("main")).hasSize(1);
            succeed("repo key check ~/keys/prod/key --repo main");
        });

        assertThat(BackupKey.read(home.resolve("keys/prod/key")).id()).isNotEqualTo(oldKey);
    }

    @Test
    void shouldAlwaysHaveAUsableCaAndKeepTheOldKeyDuringItsRotation() throws IOException {
        addContext();
        record("tls init").atEveryStep(() -> succeed("tls init"));
        String ca = home.resolve(".config/raftkvctl/ca/prod").toString();
        String oldKey = Files.readString(Path.of(ca, "ca.key"));
        PowerCuts.Check usable = () -> {
            succeed("tls add --client billing --out ~/billing.pem");
            assertThat(contents(Path.of(ca))).anyMatch(content -> content.contains(oldKey));
        };
        RecordedProcess.Action begin = () -> {
            List<X509Certificate> former = PemFiles.certificates(Path.of(ca, "ca.pem"));
            new LocalCaRotator(Path.of(ca))
                    .begin(CertificateAuthority.createSuccessor("prod", former), former, Optional.empty());
        };

        record(begin).atEveryStep(usable, "ca.key.next");
        record(() -> new LocalCaRotator(Path.of(ca)).rollBack()).atEveryStep(usable, "ca.key.next");
        begin.run();
        record(() -> new LocalCaRotator(Path.of(ca)).finish()).atEveryStep(usable, "ca.key.next");
    }

    @Test
    void shouldKeepADamagedCaKeyWhenReplacingTheCa() throws IOException {
        addContext();
        succeed("tls init");
        Path ca = home.resolve(".config/raftkvctl/ca/prod");
        Files.writeString(ca.resolve("ca.key"), "repairable");

        record("tls init --replace --yes")
                .atEveryStep(() -> assertThat(contents(ca)).contains("repairable"), "ca.key", "unusable-");
    }

    @Test
    void shouldStoreATokenBeforeTheContextRefersToIt() throws IOException {
        record("context add prod --endpoints " + cluster.endpoints()).atEveryStep(() -> {});
        cluster.records().caller("alice", Role.ADMIN);
        Path token = Files.writeString(otherDisk.resolve("token"), TokenSecretFormat.random());

        record("login --token-file " + token).atEveryStep(() -> succeed("whoami"));
    }

    /** The cluster may invalidate the old secret at any time after the new secret is staged. */
    @Test
    void shouldNotLoseASecretThatWasStagedForTheCluster() throws IOException {
        String file = Files.writeString(home.resolve("token"), "old\n").toString();

        PowerCuts staged = record(() -> StagedSecretFile.prepare(Path.of(file), "new"));

        assertThat(staged.durableFiles().values()).containsExactlyInAnyOrder("old\n", "new\n");
    }

    @Test
    void shouldReplaceAKitAtomicallyAndImportItBeforeTheContextRefersToIt() throws IOException {
        String kit = Files.copy(Path.of(GOLDEN_KIT), home.resolve("prod.kit")).toString();
        Path passphrase = Files.writeString(otherDisk.resolve("passphrase"), PASSPHRASE);

        record(() -> {
                    KitFile file = new KitFile(Path.of(kit));
                    file.write(file.read(PASSPHRASE::toCharArray), PASSPHRASE.toCharArray());
                })
                .atEveryStep(() -> {});
        record("kit import ~/prod.kit --passphrase-file " + passphrase).atEveryStep(() -> {
            if (Files.exists(home.resolve(".config/raftkvctl/config.yaml"))) {
                assertThat(home.resolve(".config/raftkvctl/keys")).isDirectoryContaining("glob:**.key");
                succeed("tls init");
            }
        });
        Path abandoned = Files.writeString(home.resolve(".config/raftkvctl/ca/prod/ca.key.next"), "abandoned");
        record("kit import ~/prod.kit --passphrase-file " + passphrase)
                .atEveryStep(() -> assertThat(contents(abandoned.getParent())).contains("abandoned"));
    }

    @Test
    void shouldKeepAJournalReadableFromItsFirstRecordToItsLast() throws IOException {
        addContext();
        String directory = home.resolve(".local/state/raftkvctl/ops").toString();

        Files.createDirectories(Path.of(directory).getParent());
        record(() -> {
                    Files.createDirectory(Path.of(directory)); // as a killed process leaves it, without an fsync
                    store(directory).owner();
                })
                .atEveryStep(() -> {});
        record(() -> beginOperation(store(directory)))
                .atEveryStep(() -> succeed("op list --local"), ".journal")
                .withEachFsyncFailing();
        record("op abort --as-it-stands 9f2c --yes")
                .atEveryStep(() -> assertThat(succeed("op list --local").out()).contains("1/2"), ".journal");
    }

    @Test
    void shouldMakeAKilledProcessesJournalDurableBeforeResuming() throws IOException {
        String directory = home.toString();
        beginOperation(store(directory));
        byte[] journal = Files.readAllBytes(home.resolve("9f2c.journal"));
        Files.delete(home.resolve("9f2c.journal"));

        PowerCuts resumed = record(() -> {
            Files.write(Path.of(directory, "9f2c.journal"), journal);
            store(directory).open("9f2c", takeover -> {}).close();
        });

        assertThat(resumed.durableFiles()).containsKey(home.resolve("9f2c.journal"));
    }

    private static OperationStore store(String directory) {
        return new OperationStore(new LocalDisk(), Path.of(directory), Clock.systemUTC(), JournalRetention.DEFAULT);
    }

    private static void beginOperation(OperationStore store) throws IOException {
        Procedure procedure = new Procedure(
                "conversion",
                "Convert prod",
                "context prod",
                Optional.empty(),
                Json.mapper().createObjectNode(),
                List.of(new NoOpStep("first"), new NoOpStep("second")),
                List.of());

        try (LockedOperation operation =
                store.begin(procedure, "9f2c", "prod", new OperatorIdentity("eva", null, "ops1", null), "test")) {
            operation.append(new JournalRecord.Intended(1, 1000));
            operation.append(new JournalRecord.Done(1, false, 2000));
        }
    }

    private void addContext() {
        succeed("context add prod --endpoints " + cluster.endpoints());
    }

    private void appendLogUpTo(long lastIndex) throws IOException {
        DataDirectoryFixture.create(otherDisk.resolve("data"), 60, lastIndex);
        cluster.node(1).applied(lastIndex);
    }

    /** Returns the IDs of the listed backups, after it has read each of them. */
    private List<String> verifyBackups(String repository) {
        List<String> ids = succeed("backup list -o name --repo " + repository).outLines();
        ids.forEach(id -> succeed("backup verify " + id + " --read-data --repo " + repository));
        return ids;
    }

    private static List<String> contents(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> contentOf(file.toFile()))
                    .toList();
        }
    }

    private PowerCuts record(String line) throws IOException {
        return record(RecordedProcess.raftkvctl(environment(), words(line)));
    }

    private PowerCuts record(RecordedProcess.Action action) throws IOException {
        return new PowerCuts(process, home, action);
    }

    private CtlRun succeed(String line) {
        CtlRun.Setup setup = CtlRun.with(home);
        environment().forEach(setup::environment);
        CtlRun run = setup.run(words(line).toArray(String[]::new));
        assertThat(run.code()).as("%s: %s%s", line, run.out(), run.err()).isEqualTo(ExitCode.OK);
        return run;
    }

    /** The data is fake, so no agent binary could rebuild a state from it. */
    private Map<String, String> environment() {
        return Map.of(
                "HOME",
                home.toString(),
                "XDG_CONFIG_HOME",
                home.resolve(".config").toString(),
                "RAFTKV_AGENT",
                "/none");
    }

    private List<String> words(String line) {
        return Stream.of(line.split(" "))
                .map(word -> word.replace("~", home.toString()))
                .toList();
    }
}
