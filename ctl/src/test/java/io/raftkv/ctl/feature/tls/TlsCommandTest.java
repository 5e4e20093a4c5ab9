package io.raftkv.ctl.feature.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.config.ConfigFile;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.context.StagedSecretFile;
import io.raftkv.ctl.base.host.FreePortFinder;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.Console;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.OutputFormat;
import io.raftkv.ctl.base.output.Verbosity;
import io.raftkv.ctl.cli.ExtensionRegistry;
import io.raftkv.ctl.cli.GlobalOptions;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.credentials.CertificateAuthority;
import io.raftkv.ctl.service.credentials.ExpiringCertificateRenewer;
import io.raftkv.ctl.service.credentials.JoiningNodeCertificateIssuer;
import io.raftkv.ctl.service.credentials.LocalCaRotator;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeHosts;
import io.raftkv.tls.CertificateNames;
import io.raftkv.tls.IssuedCertificate;
import io.raftkv.tls.PemFiles;
import io.raftkv.tls.TestAuthority;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the {@code tls} commands against two fake hosts without agents. The fake ssh maps each host's
 * {@code /etc/raftkv} to a test directory.
 */
final class TlsCommandTest {
    private static final String SSH = """
            #!/bin/sh
            case " $* " in *" -O "*) exit 255 ;; esac
            for word; do last=$word; case $word in host[0-9]) host=$word ;; esac; done
            [ -d "%1$s/$host" ] || { echo "ssh: connect to host $host port 22: No route to host" >&2; exit 255; }
            PATH=%1$s/bin:$PATH
            echo "$last" >>"%1$s/calls"
            eval "$(printf %%s "$last" | sed "s#/etc/raftkv#%1$s/$host#g")"
            """;
    private static final String WITH_TLS = """
            tls: {enabled: true, certificate: /etc/raftkv/tls/node.pem, key: /etc/raftkv/tls/node.pem, ca: /etc/raftkv/tls/ca.pem}
            raft: {advertise_addr: "[fd00::7]:7000", raft_addr: "0.0.0.0:7000"}
            """;

    @TempDir
    private Path home;

    private FakeHosts hosts;
    private Path ca;

    @BeforeEach
    void prepare() throws IOException {
        hosts = FakeHosts.in(home);
        hosts.program("ssh", SSH);
        hosts.program("bin/chown", "#!/bin/sh\n");
        hosts.program("bin/getent", "#!/bin/sh\n");
        for (String host : List.of("host1", "host2")) {
            Files.writeString(Files.createDirectory(home.resolve(host)).resolve("config.yaml"), WITH_TLS);
        }
        String unusedUrl = ",http=https://127.0.0.1:" + FreePortFinder.choose(1).get(0);
        succeed("context add prod --node id=node1,ssh=host1" + unusedUrl + " --node id=node2,ssh=host2" + unusedUrl);
        succeed("tls init");
        ca = home.resolve("ca/prod");
    }

    @Test
    void shouldKeepCaPrivateAndNeverOverwriteIt() throws IOException {
        String key = Files.readString(ca.resolve("ca.key"));

        assertThat(succeed("tls init").out()).contains("already has a CA");

        assertThat(ca.resolve("ca.key")).hasContent(key);
        assertThat(List.of(mode(ca), mode(ca.resolve("ca.key")))).containsExactly("rwx------", "rw-------");
        Files.delete(ca.resolve("ca.key"));
        assertThat(run("tls init").err()).contains("ca.key: no such file");
        assertThat(ca.resolve("ca.key")).doesNotExist();
    }

    @Test
    void shouldMakeAReadableCaKeyPrivate() throws IOException {
        Files.setPosixFilePermissions(ca.resolve("ca.key"), PosixFilePermissions.fromString("rw-r--r--"));

        assertThat(succeed("tls init").err()).contains("was not private", "tls renew --new-ca");

        assertThat(mode(ca.resolve("ca.key"))).isEqualTo("rw-------");
    }

    @Test
    void shouldInstallNodeCertificateWithoutExposingPrivateKey() throws IOException {
        String externalPem = TestAuthority.named("clients").pem();
        Files.writeString(Files.createDirectory(home.resolve("host1/tls")).resolve("ca.pem"), externalPem);

        CtlRun run = succeed("tls add node1 --name KV.example.com");

        X509Certificate certificate = nodeCertificate("host1");
        assertThat(CertificateNames.of(certificate).names())
                .contains("node1", "kv.example.com", "fd00:0:0:0:0:0:0:7", "127.0.0.1", "member.raftkv")
                .doesNotContain("0.0.0.0");
        assertThat(Duration.between(
                        certificate.getNotBefore().toInstant(),
                        certificate.getNotAfter().toInstant()))
                .isBetween(Duration.ofDays(824), Duration.ofDays(825));
        assertThat(home.resolve("host1/tls/ca.pem")).hasContent(externalPem + Files.readString(ca.resolve("ca.pem")));
        assertThat(mode(home.resolve("host1/tls/node.pem"))).isEqualTo("rw-r-----");
        assertThat(hosts.calls()).contains("root:raftkv");
        assertThat(hosts.calls() + run.out() + run.err()).doesNotContain("PRIVATE KEY");
        try (Stream<Path> files = Files.list(home.resolve("host1/tls"))) {
            assertThat(files).hasSize(2);
        }
    }

    @Test
    void shouldRenewOfflineAndReportNodesNotUsingNewCertificate() throws IOException {
        succeed("tls add node1 --name kv.example.com");
        X509Certificate before = nodeCertificate("host1");
        succeed("tls renew --dry-run");
        assertThat(nodeCertificate("host1")).isEqualTo(before);

        CtlRun run = run("tls renew");

        assertThat(run.code()).isEqualTo(ExitCode.PARTIAL);
        assertThat(run.err()).contains("node1 has a new certificate, but has not confirmed", "raftkvctl tls add node2");
        assertThat(nodeCertificate("host1").getPublicKey()).isNotEqualTo(before.getPublicKey());
        assertThat(CertificateNames.of(nodeCertificate("host1")).names())
                .containsExactlyInAnyOrderElementsOf(CertificateNames.of(before).names());
    }

    @Test
    void shouldShowButNotModifyExternallyIssuedCertificate() throws IOException {
        String externalPem = TestAuthority.named("Example Corp").member(-9, -1).pem();
        Path file = Files.writeString(
                Files.createDirectory(home.resolve("host1/tls")).resolve("node.pem"), externalPem);

        assertThat(run("tls renew node1").code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run("tls add node1").err()).contains("is signed by Example Corp");
        CtlRun shown = run("tls show");

        assertThat(file).hasContent(externalPem);
        assertThat(shown.out()).containsPattern("node1 +http +Example Corp +\\S+ \\(expired\\)");
        assertThat(shown.err()).contains("node2 did not report", "there is no /etc/raftkv/tls/node.pem");
        assertThat(shown.code()).isEqualTo(ExitCode.PARTIAL);
    }

    @Test
    void shouldWriteOwnerOnlyClientCertificateWithoutOverwriting() throws IOException {
        Path file = home.resolve("billing.pem");

        succeed("tls add --client billing --out " + file);

        assertThat(mode(file)).isEqualTo("rw-------");
        assertThat(PemFiles.isPair(PemFiles.certificates(file).get(0), PemFiles.privateKey(file)))
                .isTrue();
        assertThat(run("tls add --client other --out " + file).err()).contains("already exists");
        assertThat(run("tls add node9 --out " + home.resolve("absent/node9.pem"))
                        .code())
                .isEqualTo(ExitCode.NOT_WRITABLE);
    }

    @ParameterizedTest
    @CsvSource({
        "tls add, either a node or a client",
        "tls add node1 --client billing, either a node or a client",
        "tls add --client billing, requires --out",
        "tls add --client billing --out -, cannot be written to standard output",
        "tls renew node1 --new-ca, applies to all nodes",
        "tls renew --clients-ready, requires --new-ca",
        "tls add node1 --name https://kv.example.com, without a scheme or port"
    })
    void shouldReportInvalidArguments(String line, String advice) {
        CtlRun run = run(line);

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains(advice);
    }

    @Test
    void shouldIssueCertificateToNewNodeOnlyWhenMemberUsesThisCa() throws IOException {
        try (Invocation invocation = invocation()) {
            NodeEntry member = invocation.context().nodes().get(0);
            NodeEntry newcomer = invocation.context().nodes().get(1);
            ConfigFile config = configuration(WITH_TLS);
            assertThat(JoiningNodeCertificateIssuer.of(invocation.certificates(), member, config, newcomer))
                    .isEmpty();
            succeed("tls add node1");
            for (String other : List.of("", WITH_TLS.replace("ca.pem", "company.pem"))) {
                assertThat(JoiningNodeCertificateIssuer.of(
                                invocation.certificates(), member, configuration(other), newcomer))
                        .isEmpty();
            }

            JoiningNodeCertificateIssuer.of(invocation.certificates(), member, config, newcomer)
                    .orElseThrow()
                    .install(config, "# a mark");

            assertThat(CertificateNames.of(nodeCertificate("host2")).names()).contains("node2", "member.raftkv");
            assertThat(home.resolve("host2/tls/ca.pem")).hasSameTextualContentAs(ca.resolve("ca.pem"));
            assertThat(JoiningNodeCertificateIssuer.of(invocation.certificates(), member, config, newcomer))
                    .as("the new node already has a certificate")
                    .isEmpty();

            Path trusted = home.resolve("host2/tls/ca.pem");
            Files.writeString(
                    trusted,
                    Files.readString(trusted) + TestAuthority.named("retired").pem());
            JoiningNodeCertificateIssuer.of(invocation.certificates(), member, config, newcomer)
                    .ifPresent(issuer -> issuer.install(config, "# a mark"));
            assertThat(trusted)
                    .as("a CA that the members no longer trust")
                    .hasSameTextualContentAs(ca.resolve("ca.pem"));
        }
    }

    @Test
    void shouldReplaceCaOnlyWhenItCannotSignAndKeepOldKeyFile() throws IOException {
        succeed("tls add node1");
        X509Certificate old = trustedCas().get(0);
        assertThat(run("tls init --replace --yes").err()).contains("is not lost", "tls renew --new-ca");
        Files.writeString(ca.resolve("ca.key"), "half a key");
        assertThat(run("tls renew").err()).contains("tls init --replace");

        succeed("tls init --replace --yes");

        assertThat(trustedCas()).hasSize(2).endsWith(old);
        try (Stream<Path> retired = Files.list(ca.resolve("retired"))) {
            assertThat(retired)
                    .singleElement()
                    .satisfies(file -> assertThat(file).hasContent("half a key"));
        }
        assertThat(succeed("tls init --replace --yes").out()).contains("already has a CA");
        assertThat(run("tls renew node1").err()).contains("continue the CA rotation");
    }

    @Test
    void shouldRecoverOldCaFromNodesWhenCaDirectoryIsLost() throws IOException {
        succeed("tls add node1");
        X509Certificate old = trustedCas().get(0);
        Files.move(ca, home.resolve("lost"));

        succeed("tls init --replace --yes");

        assertThat(trustedCas()).hasSize(2).endsWith(old);
        assertThat(new LocalCaRotator(ca).former()).containsExactly(old);
        assertThat(List.of(mode(ca), mode(ca.resolve("ca.key")))).containsExactly("rwx------", "rw-------");
    }

    @Test
    void shouldChainToUnexpiredPreviousCas() throws IOException {
        IssuedCertificate expired = TestAuthority.days(-9, -1).authority("CA of prod");
        IssuedCertificate first = authority().own();
        X509Certificate expiredCrossCertificate = TestAuthority.days(-9, -1).crossSign(expired, first.certificate());
        CertificateAuthority.writePublic(ca.resolve("cross.pem"), List.of(expiredCrossCertificate));
        for (int change = 0; change < 2; change++) {
            beginCaRotation();
            new LocalCaRotator(ca).finish();
        }

        succeed("tls add node1");

        assertThat(PemFiles.certificates(home.resolve("host1/tls/node.pem")))
                .extracting(CertificateNames::issuer)
                .containsExactly("CA 3 of prod", "CA 2 of prod", "CA of prod");
        assertThat(authority().isCrossSignedBy(first.certificate())).isTrue();
        assertThat(trustedCas()).hasSize(1);
    }

    @Test
    void shouldKeepBothKeysWhenRotationIsInterruptedAndRolledBack() throws IOException {
        IssuedCertificate old = authority().own();
        beginCaRotation();
        IssuedCertificate next = authority().own();
        Files.move(ca.resolve("ca.key"), ca.resolve("ca.key.next"));
        StagedSecretFile.write(ca.resolve("ca.key"), PemFiles.text(old.key()));
        assertThat(authority().own()).isEqualTo(next);

        new LocalCaRotator(ca).rollBack();

        assertThat(authority().own()).isEqualTo(old);
        assertThat(trustedCas()).containsExactly(old.certificate());
        try (Stream<Path> retired = Files.list(ca.resolve("retired"))) {
            assertThat(retired.map(Files::isRegularFile)).containsExactly(true, true);
        }
    }

    @Test
    void shouldAutoRenewOnlyInLastThirdOfValidityAndTolerateFailure() throws IOException {
        succeed("tls add node1");
        succeed("tls add node2");
        X509Certificate recent = nodeCertificate("host2");
        IssuedCertificate old =
                TestAuthority.days(-70, 30).issueNode(authority().own(), "node1", List.of("kv.example.com"));
        Files.writeString(home.resolve("host1/tls/node.pem"), old.pem());
        try (Invocation invocation = invocation()) {
            ExpiringCertificateRenewer renewer = ExpiringCertificateRenewer.of(
                    invocation.certificates(), invocation.output(), invocation.context()::nodes);
            assertThat(renewer.addedTo(new Plan("", List.of(), List.of())).consequences())
                    .singleElement()
                    .asString()
                    .startsWith("the certificates of node1 are renewed");
            Files.move(home.resolve("host1"), home.resolve("away"));
            renewer.renew();
            Files.move(home.resolve("away"), home.resolve("host1"));
            assertThat(nodeCertificate("host1")).isEqualTo(old.certificate());

            renewer.renew();

            assertThat(invocation.context().nodes()).allMatch(invocation.certificates()::hasValidCertificate);
        }
        assertThat(CertificateNames.of(nodeCertificate("host1")).names()).contains("kv.example.com");
        assertThat(nodeCertificate("host2")).isEqualTo(recent);
    }

    private void beginCaRotation() throws IOException {
        CertificateAuthority old = authority();
        List<X509Certificate> former = List.of(old.own().certificate());
        IssuedCertificate next = CertificateAuthority.createSuccessor("prod", former);
        new LocalCaRotator(ca).begin(next, former, Optional.of(old.crossSign(next.certificate())));
    }

    private List<X509Certificate> trustedCas() throws IOException {
        return PemFiles.certificates(ca.resolve("ca.pem"));
    }

    private CertificateAuthority authority() {
        try (Invocation invocation = invocation()) {
            return invocation.certificates().authority();
        }
    }

    private Invocation invocation() {
        ExtensionRegistry nothing = ExtensionRegistry.EMPTY;
        PrintStream unread = new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
        Console console = new Console(InputStream.nullInputStream(), unread, unread, false, false, false);
        Output output = new Output(console, OutputFormat.TABLE, Verbosity.NORMAL, false);
        return new Invocation(nothing, new GlobalOptions(), environment(), output);
    }

    private static ConfigFile configuration(String text) {
        return ConfigFile.read("config.yaml", new StringReader(text));
    }

    private X509Certificate nodeCertificate(String host) throws IOException {
        return PemFiles.certificates(home.resolve(host + "/tls/node.pem")).get(0);
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    private Map<String, String> environment() {
        return Map.of(
                "HOME", home.toString(),
                "RAFTKVCTL_CONFIG", home.resolve("contexts.yaml").toString(),
                "RAFTKVCTL_SSH", hosts.ssh());
    }

    private CtlRun succeed(String line) {
        CtlRun run = run(line);
        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
        return run;
    }

    private CtlRun run(String line) {
        CtlRun.Setup setup = CtlRun.with(home);
        environment().forEach(setup::environment);
        return setup.run((line + " --timeout 300ms").split(" "));
    }
}
