package io.raftkv.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the JDK and OpenSSL in strict mode accept the generated certificates. */
final class CertificateGeneratorTest {
    private final TestAuthority authority = TestAuthority.named("CA of prod, \"east\"");

    @TempDir
    Path directory;

    @Test
    void shouldIssueCertificatesThatOpensslAcceptsOnlyForTheirPurpose() throws Exception {
        Files.writeString(directory.resolve("ca.pem"), authority.pem());
        Files.writeString(
                directory.resolve("node.pem"),
                authority.server("node1", "10.0.0.1", "[fd00::1]").pem());
        Files.writeString(directory.resolve("app.pem"), authority.client("app").pem());

        assertThat(opensslVerifies("-check_ss_sig ca.pem")).isTrue();
        assertThat(opensslVerifies("-purpose sslserver -verify_hostname node1 node.pem"))
                .isTrue();
        assertThat(opensslVerifies("-purpose sslclient -verify_ip 10.0.0.1 node.pem"))
                .isTrue();
        assertThat(opensslVerifies("-verify_ip fd00::1 node.pem")).isTrue();
        assertThat(opensslVerifies("-verify_hostname node2 node.pem")).isFalse();
        assertThat(opensslVerifies("-purpose sslclient app.pem")).isTrue();
        assertThat(opensslVerifies("-purpose sslserver app.pem")).isFalse();
    }

    @Test
    void shouldRoundTripCertificateAndKeyOfAnySizeInOneFile() throws IOException {
        for (int count : new int[] {1, 9, 20, 5000}) {
            List<String> hosts = IntStream.range(0, count)
                    .mapToObj(i -> "node" + i + ".example")
                    .toList();
            IssuedCertificate issued = TestAuthority.days(0, 1).issueNode(authority.own(), "node", hosts);
            Path file = Files.writeString(directory.resolve("node.pem"), issued.pem());

            X509Certificate read = PemFiles.certificates(file).get(0);
            assertThat(CertificateNames.of(read).names()).isEqualTo(hosts);
            assertThat(PemFiles.isPair(read, PemFiles.privateKey(file))).isTrue();
            assertThat(PemFiles.isSignedByAny(read, List.of(authority.own().certificate())))
                    .isTrue();
            assertThat(read.getBasicConstraints())
                    .as("a node certificate is not a CA certificate")
                    .isEqualTo(-1);
        }
    }

    @Test
    void shouldWriteDatesOnBothSidesOfTheYear2050() {
        Instant from = Instant.parse("2049-12-31T23:59:59Z");

        X509Certificate certificate = new CertificateGenerator(from, from.plusSeconds(1))
                .authority("ca")
                .certificate();

        assertThat(certificate.getNotBefore().toInstant()).isEqualTo(from);
        assertThat(certificate.getNotAfter().toInstant()).isEqualTo(from.plusSeconds(1));
    }

    @ParameterizedTest
    @CsvSource({
        "node1, true",
        "*.db.corp, true",
        "10.0.0.1, true",
        "::1, true",
        "10.0.0.256, false",
        "node1:8080, false",
        "https://node1, false",
        "a..b, false",
        "bücher.example, false",
        "'', false"
    })
    void shouldValidateHostNames(String text, boolean isHost) {
        assertThat(CertificateNames.isHost(text)).isEqualTo(isHost);
    }

    private boolean opensslVerifies(String arguments) throws Exception {
        Process process = new ProcessBuilder(("openssl verify -x509_strict -CAfile ca.pem " + arguments).split(" "))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(output).containsAnyOf(": OK", "verification failed");
        return process.waitFor() == 0;
    }
}
