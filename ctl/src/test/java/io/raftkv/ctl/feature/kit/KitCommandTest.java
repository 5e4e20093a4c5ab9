package io.raftkv.ctl.feature.kit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupKey;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.ContextFile;
import io.raftkv.ctl.base.context.ContextStore;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.ctl.base.output.Hazard;
import io.raftkv.ctl.service.kit.KitContext;
import io.raftkv.ctl.service.kit.KitFile;
import io.raftkv.ctl.service.kit.KitNode;
import io.raftkv.ctl.service.kit.KitRepository;
import io.raftkv.ctl.service.kit.RecoveryKit;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.tls.CertificateGenerator;
import io.raftkv.tls.IssuedCertificate;
import io.raftkv.tls.PemFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the recovery kit, an encrypted file with a cluster's context, CA, secrets and backup keys. */
@Tag("slow")
final class KitCommandTest {
    private static final String PASSPHRASE = "caf\u00e9 horse battery staple";
    private static final Path GOLDEN = Path.of("src/test/resources/testdata/kit-v1/prod.kit");

    @TempDir
    private Path home;

    @TempDir
    private Path kitDirectory;

    private CtlRun run(String passphrase, String... arguments) throws IOException {
        Path file = Files.writeString(kitDirectory.resolve("passphrase"), passphrase);
        return CtlRun.with(home)
                .environment("RAFTKVCTL_PASSPHRASE_FILE", file.toString())
                .run(arguments);
    }

    private Path local(String path) {
        return home.resolve("config/raftkvctl").resolve(path);
    }

    private ContextFile contexts() {
        return ContextFile.load(local("config.yaml"));
    }

    private static IssuedCertificate authority(int year) {
        return new CertificateGenerator(Instant.parse(year + "-01-01T00:00:00Z"), Instant.parse("2049-01-01T00:00:00Z"))
                .authority("CA of " + year);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static RecoveryKit kit(IssuedCertificate ca, BackupKey key) {
        String url = "https://127.0.0.1:1";
        return new RecoveryKit(
                1_000,
                "cluster-1",
                Map.of("CA", 500L),
                new KitContext("prod", true, false, List.of(url), true, null, null, null, null, null),
                Map.of("ca.pem", bytes(PemFiles.text(ca.certificate())), "ca.key", bytes(PemFiles.text(ca.key()))),
                List.of(new KitNode(
                        "node1",
                        url,
                        "alice@node1",
                        null,
                        null,
                        true,
                        true,
                        bytes("auth:\n  enabled: true\n"),
                        bytes("RAFTKV_JWT_SECRET=example\n"),
                        Map.of(),
                        List.of("node1"))),
                List.of(new KitRepository("main", "/backup/raftkv", bytes(key.toFileFormat()))));
    }

    private KitImport importKit(RecoveryKit kit) throws IOException {
        KitImport planned = new KitImport(
                ContextStore.open(Optional.of(local("config.yaml")), Map.of()),
                kit,
                Context.of("prod", kit.context().endpoints())
                        .withNodes(List.of(kit.nodes().get(0).entry())));
        planned.apply();
        return planned;
    }

    @Test
    void shouldImportVersionOneWithAPassphraseFileFromAnotherSystem() throws IOException {
        CtlRun imported = run(
                "\ufeffcafe\u0301 horse battery staple\r\n", "kit", "import", GOLDEN.toString(), "--ssh-user", "bob");

        assertThat(imported.code()).as(imported.err()).isEqualTo(ExitCode.OK);
        Context context = contexts().context("prod").orElseThrow();
        assertThat(context.isProtected()).isTrue();
        assertThat(context.nodes().get(0).ssh()).contains("bob@node1");
        assertThat(context.tls().ca()).contains(local("ca/prod/ca.pem"));
        assertThat(Files.getPosixFilePermissions(local("ca/prod/ca.key")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(imported.out())
                .contains(
                        "login --host node1",
                        BackupKey.read(contexts()
                                        .repositories()
                                        .get(0)
                                        .keyFile()
                                        .orElseThrow())
                                .id());
    }

    @Test
    void shouldChangeNothingWithAWrongPassphrase() throws IOException {
        CtlRun imported = run("another passphrase", "kit", "import", GOLDEN.toString());

        assertThat(imported.code()).isEqualTo(ExitCode.KEY_NEEDED);
        assertThat(imported.err()).contains("wrong passphrase").doesNotContain("another passphrase");
        assertThat(local("")).doesNotExist();
    }

    @Test
    void shouldReportDamageInsteadOfAWrongPassphraseAndChangeNothing() throws IOException {
        byte[] intact = Files.readAllBytes(GOLDEN);
        List<byte[]> damaged = new ArrayList<>();
        for (int offset : List.of(0, 11, 15, 20, 35, 36, 55, 70, 83, 500)) {
            byte[] flipped = intact.clone();
            flipped[offset] ^= 1;
            damaged.add(flipped);
        }
        Stream.of(0, 20, 84, intact.length - 1).forEach(length -> damaged.add(Arrays.copyOf(intact, length)));
        for (byte[] content : damaged) {
            CtlRun imported = run(
                    PASSPHRASE,
                    "kit",
                    "import",
                    Files.write(kitDirectory.resolve("damaged.kit"), content).toString());

            assertThat(imported.code()).as(imported.err()).isEqualTo(ExitCode.DAMAGED);
            assertThat(imported.err()).contains("use another copy");
        }
        assertThat(local("")).doesNotExist();
    }

    @Test
    void shouldImportRotatedKeysAndKeepTheOldKeysAndTheToken() throws IOException {
        IssuedCertificate oldCa = authority(2020);
        IssuedCertificate newCa = authority(2021);
        BackupKey oldKey = BackupKey.generate();
        BackupKey newKey = BackupKey.generate().replacing(oldKey);
        importKit(kit(oldCa, oldKey));
        contexts()
                .with(contexts().contexts().get(0).withTokenFile(local("token")))
                .save();
        ContextFile before = contexts();
        Path keyFile = before.repositories().get(0).keyFile().orElseThrow();

        importKit(kit(newCa, newKey));
        importKit(kit(newCa, oldKey));
        assertThatThrownBy(() -> importKit(kit(oldCa, oldKey))).hasMessageContaining("CA is older");

        assertThat(contexts()).isEqualTo(before);
        assertThat(local("ca/prod/ca.key")).hasContent(PemFiles.text(newCa.key()));
        try (Stream<Path> retired = Files.list(local("ca/prod/retired"))) {
            assertThat(retired).anySatisfy(file -> assertThat(file).hasContent(PemFiles.text(oldCa.key())));
        }
        assertThat(BackupKey.read(keyFile).id()).isEqualTo(newKey.id());
        assertThat(BackupKey.read(keyFile).find(oldKey.id())).isPresent();
    }

    @Test
    void shouldNotTrustARetiredCaAgainAfterImportingAKitFromTheMiddleOfItsRotation() throws IOException {
        IssuedCertificate newCa = authority(2021);
        String current = PemFiles.text(newCa.certificate());
        String retired = PemFiles.text(authority(2020).certificate());
        RecoveryKit finished = kit(newCa, BackupKey.generate());
        RecoveryKit rotating = new RecoveryKit(
                500,
                finished.clusterId(),
                Map.of(),
                finished.context(),
                Map.of(
                        "ca.pem",
                        bytes(current + retired),
                        "former.pem",
                        bytes(retired),
                        "ca.key",
                        finished.ca().get("ca.key")),
                finished.nodes(),
                finished.repositories());
        importKit(rotating);
        assertThat(local("ca/prod/former.pem")).exists();
        importKit(finished);

        importKit(rotating);

        assertThat(local("ca/prod/ca.pem")).hasContent(current);
        assertThat(local("ca/prod/former.pem")).doesNotExist();
    }

    @Test
    void shouldNotReplaceAnUnrelatedRepositoryOrContext() throws IOException {
        RecoveryKit kit = kit(authority(2020), BackupKey.generate());
        NamedRepository unrelated =
                new NamedRepository("main", new RepositoryAddress("/backup/staging"), Optional.empty());
        ContextFile.loadIfExists(local("config.yaml"))
                .with(unrelated)
                .with(Context.of("prod", List.of("http://127.0.0.1:2")))
                .save();

        assertThatThrownBy(() -> importKit(kit)).hasMessageContaining("different cluster");
        assertThat(local("ca")).doesNotExist();

        contexts().without("prod").save();
        importKit(kit);
        assertThat(importKit(kit).warnings()).singleElement().asString().contains("--repo main-2");
        assertThat(contexts().repositories()).hasSize(2).contains(unrelated);
    }

    @Test
    void shouldRejectACommentAsANewPassphraseButOpenAnExistingKitWithIt() throws IOException {
        String comment = "# recovery kit passphrase";
        String commented = comment + "\nmaple window seven harbor lantern moss\n";
        Path existing = kitDirectory.resolve("existing.kit");
        Path created = kitDirectory.resolve("new.kit");
        new KitFile(existing).write(kit(authority(2020), BackupKey.generate()), comment.toCharArray());

        assertThat(run(commented, "kit", "import", existing.toString()).code()).isEqualTo(ExitCode.OK);
        CtlRun refused = run(commented, "kit", "create", created.toString());

        assertThat(refused.code()).isEqualTo(ExitCode.USAGE);
        assertThat(refused.err()).contains("starts with a comment").doesNotContain("maple", comment);
        assertThat(created).doesNotExist();
        assertThat(run("#short\n\n", "kit", "create", created.toString()).err())
                .as("a single line is not a comment")
                .contains("at least 12 characters");
    }

    @Test
    void shouldRefuseAKitWithoutARepositoryUnlessThatIsAccepted() throws IOException {
        run("", "context", "add", "prod", "--node", "id=node1,ssh=host1,http=http://127.0.0.1:1");
        String file = kitDirectory.resolve("new.kit").toString();

        CtlRun refused = run("short", "kit", "create", file);

        assertThat(refused.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(refused.err()).contains("no backup repository", Hazard.INCOMPLETE.option());
        assertThat(run("short", "kit", "create", file, Hazard.INCOMPLETE.option())
                        .err())
                .as("the next check")
                .contains("at least 12 characters");
    }

    @Test
    void shouldRejectAShortPassphraseAndNeverReplaceAnotherFile() throws IOException {
        RecoveryKit kit = kit(authority(2020), BackupKey.generate());
        importKit(kit);
        Path other = Files.writeString(kitDirectory.resolve("backup.key"), "only copy");

        assertThat(run("short", "kit", "create", kitDirectory.resolve("new.kit").toString())
                        .err())
                .contains("at least 12 characters");
        assertThatThrownBy(() -> new KitFile(other).write(kit, PASSPHRASE.toCharArray()))
                .hasMessageContaining("not a recovery kit");
        assertThat(other).hasContent("only copy");
    }
}
