package io.raftkv.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.node.cluster.PeerConnectionPolicy;
import io.raftkv.tls.TestAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the settings that let a running cluster migrate to TLS and authentication. With {@code tls.plain: used}, a node
 * serves both protocols and sends plaintext. With {@code accepted}, it serves both and sends TLS. With {@code refused},
 * it uses only TLS.
 */
final class AccessMigrationSettingsTest {
    @TempDir
    private Path directory;

    private final Map<String, String> flags = new HashMap<>(
            Map.of("raft.enabled", "true", "server.http_addr", "0.0.0.0:8080", "raft.raft_addr", "0.0.0.0:7000"));

    @ParameterizedTest
    @CsvSource({"tls.plain, used, tls", "raft.tls.plain, refused, raft.tls", "auth.anonymous, admin, auth"})
    void shouldRejectKeyInDisabledSection(String key, String value, String section) {
        flags.put(key, value);

        assertThatThrownBy(this::load).hasMessageContaining(key + ": is set, but " + section + ".enabled is false");
    }

    @Test
    void shouldWarnAboutEachRemainingInsecureSetting() throws Exception {
        enableTlsAndAuth();
        assertThat(load().warnings()).isEmpty();

        flags.putAll(Map.of("tls.plain", "accepted", "raft.tls.plain", "used", "auth.anonymous", "admin"));

        assertThat(load().warnings())
                .allMatch(warning -> warning.endsWith("secure the cluster with: raftkvctl access enable"))
                .extracting(warning -> warning.substring(0, warning.indexOf(':')))
                .containsExactlyInAnyOrder(
                        "tls.plain is accepted", "raft.tls.plain is used", "auth.anonymous is admin");
    }

    @ParameterizedTest
    @CsvSource({"used, http", "accepted, https", "refused, https"})
    void shouldAdvertiseSchemeUsedForOutgoingRequests(String plain, String scheme) throws Exception {
        enableTlsAndAuth();
        flags.putAll(Map.of("tls.plain", plain, "raft.join_addr", "node1:8080"));

        assertThat(load().config().server().advertiseHttp()).isEqualTo(scheme + "://host4:8080");
        assertThat(load().config().raft().joinAddr()).containsExactly(scheme + "://node1:8080");
    }

    @ParameterizedTest
    @CsvSource({
        /**
         * A secured node distrusts a recorded {@code http://} URL until it has caught up, because the URL may be outdated.
         * A migrating node that still admits anonymous clients never sends credentials in plaintext.
         */
        "used,     admin, false, http,  false",
        "used,     none,  false, http,  true",
        "accepted, admin, true,  https, true",
        "refused,  admin, false, http,  true",
        "refused,  none,  false, https, true",
        "refused,  none,  true,  http,  true"
    })
    void shouldChooseSchemeAndCredentialsForMemberRecordedWithHttpUrl(
            String plain, String anonymous, boolean caughtUp, String scheme, boolean sendsCredentials)
            throws Exception {
        enableTlsAndAuth();
        flags.putAll(Map.of("tls.plain", plain, "auth.anonymous", anonymous));
        PeerConnectionPolicy policy = new PeerConnectionPolicy(load().config(), () -> caughtUp);

        String url = policy.resolveRecordedUrl("http://node1:8080");

        assertThat(url).isEqualTo(scheme + "://node1:8080");
        assertThat(policy.sendsCredentialsTo(url)).isEqualTo(sendsCredentials);
        assertThat(policy.resolveRecordedUrl("https://node1:8080")).isEqualTo("https://node1:8080");
    }

    private void enableTlsAndAuth() throws IOException {
        TestAuthority authority = TestAuthority.named("settings");
        String nodePem = TestAuthority.put(
                        directory.resolve("node.pem"), authority.member().pem())
                .toString();
        String ca =
                TestAuthority.put(directory.resolve("ca.pem"), authority.pem()).toString();
        for (String port : List.of("tls", "raft.tls")) {
            flags.putAll(Map.of(
                    port + ".enabled",
                    "true",
                    port + ".certificate",
                    nodePem,
                    port + ".key",
                    nodePem,
                    port + ".ca",
                    ca));
        }
        flags.putAll(Map.of("auth.enabled", "true", "auth.jwt_secret", "0123456789abcdef0123456789abcdef"));
    }

    private LoadedConfig load() throws InvalidConfigException {
        flags.put("storage.data_dir", directory.toString());
        return ConfigLoader.load(new ConfigSources(flags, Map.of(), Optional.empty()), new TestHost());
    }
}
