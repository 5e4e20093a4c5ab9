package io.raftkv.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests reading PEM files as OpenSSL, editors and export tools write them. OpenSSL generates the keys for each run. */
class PemFilesTest {
    private static final String NOTES = "Bag Attributes\n    friendlyName: Gr\u00f6\u00dfe - node 1\n";

    @TempDir
    private static Path directory;

    @BeforeAll
    static void makeKeys() throws Exception {
        openssl("req -x509 -newkey rsa:2048 -nodes -keyout rsa.key -out node.pem -days 2 -subj /CN=node");
        openssl("rsa -in rsa.key -traditional -out rsa.pkcs1");
        openssl("ecparam -genkey -name prime256v1 -out ec.sec1");
        openssl("pkcs8 -topk8 -nocrypt -in ec.sec1 -out ec.key");
        openssl("pkcs8 -topk8 -passout pass:x -in rsa.key -out encrypted.key");
    }

    @Test
    void shouldReadPkcs1AndSec1Keys() throws Exception {
        assertThat(PemFiles.privateKey(directory.resolve("rsa.pkcs1")))
                .isEqualTo(PemFiles.privateKey(directory.resolve("rsa.key")));
        assertThat(PemFiles.privateKey(directory.resolve("ec.sec1")).getAlgorithm())
                .isEqualTo("EC");
    }

    @Test
    void shouldTolerateTextAddedByEditorsAndExports() throws Exception {
        String certificate = Files.readString(directory.resolve("node.pem"));
        String key = Files.readString(directory.resolve("rsa.key"));
        for (Path file : new Path[] {
            written("\uFEFF" + certificate + key, StandardCharsets.UTF_8),
            written("\uFEFF" + key + certificate, StandardCharsets.UTF_16LE),
            written((NOTES + key + NOTES + certificate).replace("\n", "\r\n"), StandardCharsets.ISO_8859_1)
        }) {
            assertThat(PemFiles.certificates(file)).isEqualTo(PemFiles.certificates(directory.resolve("node.pem")));
            assertThat(PemFiles.privateKey(file)).isEqualTo(PemFiles.privateKey(directory.resolve("rsa.key")));
        }
    }

    @Test
    void shouldMatchHostsAgainstCertificateNames() throws Exception {
        openssl("req -x509 -key ec.key -out names.pem -days 2 -subj /CN=other"
                + " -addext subjectAltName=DNS:node1,DNS:*.example.org,IP:192.0.2.1,IP:2001:db8::1");
        CertificateNames names = names("names.pem");

        for (String host : List.of("node1", "NODE1", "a.example.org", "192.0.2.1", "2001:db8::1")) {
            assertThat(names.matches(host)).as(host).isTrue();
        }
        for (String host : List.of("other", "node2", "example.org", "a.b.example.org", "192.0.2.2")) {
            assertThat(names.matches(host)).as(host).isFalse();
        }
        assertThat(names("node.pem").matches("node")).isTrue();
    }

    private static CertificateNames names(String file) throws IOException {
        return CertificateNames.of(
                PemFiles.certificates(directory.resolve(file)).get(0));
    }

    @Test
    void shouldReadEscapedFoldedAndIndentedLines() throws Exception {
        String both = Files.readString(directory.resolve("node.pem")) + Files.readString(directory.resolve("rsa.key"));
        for (String lineBreak : List.of("\\n", "\\r\\n", " ", "\n    ")) {
            Path file = written(both.replace("\n", lineBreak), StandardCharsets.UTF_8);

            assertThat(PemFiles.certificates(file)).isEqualTo(PemFiles.certificates(directory.resolve("node.pem")));
            assertThat(PemFiles.privateKey(file)).isEqualTo(PemFiles.privateKey(directory.resolve("rsa.key")));
        }
    }

    @Test
    void shouldReadCertificatesInDerAndPkcs7() throws Exception {
        openssl("x509 -in node.pem -outform DER -out node.der");
        openssl("crl2pkcs7 -nocrl -certfile node.pem -out node.p7b");
        openssl("crl2pkcs7 -nocrl -certfile node.pem -outform DER -out node.p7c");

        for (String file : List.of("node.der", "node.p7b", "node.p7c")) {
            assertThat(PemFiles.certificates(directory.resolve(file)))
                    .isEqualTo(PemFiles.certificates(directory.resolve("node.pem")));
        }
    }

    @Test
    void shouldNameTheExpectedFormat() throws Exception {
        openssl("pkcs12 -export -in node.pem -inkey rsa.key -passout pass:x -out node.p12");
        openssl("pkey -in ec.key -outform DER -out key.der");
        openssl("base64 -in rsa.key -out key.base64");
        openssl("req -new -key ec.key -subj /CN=node -out node.csr");
        Files.write(directory.resolve("node.jks"), HexFormat.of().parseHex("feedfeed00000002"));

        for (String file : List.of("node.p12", "key.der", "key.base64", "node.jks")) {
            assertThatThrownBy(() -> PemFiles.privateKey(directory.resolve(file)))
                    .hasMessageContainingAll(file, "convert other formats to PEM with openssl");
            assertThatThrownBy(() -> PemFiles.certificates(directory.resolve(file)))
                    .hasMessageContainingAll(file, "convert other formats to PEM with openssl");
        }
        assertThatThrownBy(() -> PemFiles.certificates(directory.resolve("node.csr")))
                .hasMessageEndingWith("only: CERTIFICATE REQUEST");
    }

    @Test
    void shouldExplainHowToConvertEncryptedKey() {
        assertThatThrownBy(() -> PemFiles.privateKey(directory.resolve("encrypted.key")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("encrypted.key contains an encrypted key")
                .hasMessageContaining("openssl pkcs8 -topk8 -nocrypt");
    }

    private static Path written(String text, Charset charset) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "saved", ".pem"), text, charset);
    }

    private static void openssl(String arguments) throws Exception {
        Process process = new ProcessBuilder(("openssl " + arguments).split(" "))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).as(output).isZero();
    }
}
