package io.raftkv.ctl.feature.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.config.ConfigFile;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.HostConnector;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the preflight checks for a new node's host, using the local machine as that host. */
final class HostPreflightChecksTest {
    private final HostConnector hosts = new HostConnector(Map.of(), node -> Optional.empty());

    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        hosts.close();
    }

    @Test
    void shouldReportMissingOrUntrustedCertificateOnNewNode() throws Exception {
        assertThatThrownBy(() -> checkCertificates("node4"))
                .hasMessage("node4: there is no " + directory + "/node.crt, which node1 uses as tls.certificate");

        openssl("req -x509 -newkey rsa:2048 -nodes -keyout node.key -out node.crt -subj /CN=node4");
        Files.copy(directory.resolve("node.crt"), directory.resolve("ca.crt"));
        checkCertificates("node4");
        assertThatThrownBy(() -> checkCertificates("node5"))
                .hasMessage("node4: the certificate in " + directory + "/node.crt is for node4, not for node5");

        openssl("req -x509 -newkey rsa:2048 -nodes -keyout other.key -out ca.crt -subj /CN=other");
        assertThatThrownBy(() -> checkCertificates("node4"))
                .hasMessageContaining("is not signed by any CA that node1 trusts");
    }

    /**
     * @param name the host name at which the new node would be reached
     */
    private void checkCertificates(String name) throws Exception {
        String text = """
                tls:
                  enabled: true
                  certificate: %1$s/node.crt
                  key: %1$s/node.key
                  ca: %1$s/ca.crt
                """.formatted(directory);
        ConfigFile configuration = ConfigFile.read("config.yaml", text.getBytes(StandardCharsets.UTF_8));
        new HostPreflightChecks(host("node4")).requireCertificates(host("node1"), configuration, name);
    }

    private Host host(String id) {
        return hosts.host(NodeEntry.local(id, "https://localhost:1", directory));
    }

    private void openssl(String arguments) throws Exception {
        Process process = new ProcessBuilder(("openssl " + arguments).split(" "))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("openssl.log").toFile())
                .start();
        assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
        assertThat(process.exitValue()).isZero();
    }
}
