package io.raftkv.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.tls.TestAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the detection of mistakes in {@code raft.initial_members}, which must list the members' HTTP addresses. This
 * node is host4, with the HTTP port 8080 and the Raft port 7000. A mistake is only a warning, unless it prevents the
 * node from ever becoming a member.
 */
class InitialMembersCheckTest {
    private static final String RAFT_ADDRESSES = "host4:7000,host5:7000";

    @TempDir
    private Path directory;

    private final Map<String, String> flags = new HashMap<>(Map.of(
            "raft.enabled",
            "true",
            "raft.node_id",
            "host4",
            "etcd.addr",
            ":2379",
            "server.http_addr",
            "0.0.0.0:8080",
            "raft.raft_addr",
            "0.0.0.0:7000"));

    @Test
    void shouldRejectRaftAddressesOnEmptyNode() {
        assertThatThrownBy(() -> warnings(RAFT_ADDRESSES))
                .isInstanceOf(InvalidConfigException.class)
                .hasMessageContainingAll(
                        "host4:7000 has the Raft port", "host5:7000 has the Raft port", "http://host4:8080");
    }

    @Test
    void shouldOnlyWarnExistingMemberInStrictValidation() throws Exception {
        Files.createDirectory(directory.resolve("raft"));

        assertThat(ConfigLoader.check(sources(RAFT_ADDRESSES)).warnings())
                .anyMatch(warning -> warning.contains("has the Raft port"));
    }

    @ParameterizedTest
    @CsvSource({"raft.join_addr, host5:8080", "raft.bootstrap, true"})
    void shouldOnlyWarnNodeThatCanStartWithoutList(String key, String value) throws Exception {
        flags.put(key, value);

        assertThat(warnings(RAFT_ADDRESSES)).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "host4:7000,host5:8080 | host4:7000 has the Raft port",
                "host5:7000 | host5:7000 has the Raft port",
                "host4:8080,host5:2379 | host5:2379 has the etcd port",
                "host4:8080,http://host5 | host5:80 has the default port",
                "host4:8080,http://HOST4:8080/ | host4:8080 is listed more than once",
                "host4:8080,https://host5:8080 | tls.enabled is false",
                "0.0.0.0:8080,host5:8080 | is a wildcard address",
                "localhost:8080,host5:8080 | is a loopback address",
                "host4:8081,host5:8081 | host4:8081 seems to refer to this node",
                "host4.raftkv:8080,host5.raftkv:8080 | host4.raftkv:8080 seems to refer to this node"
            })
    void shouldNameMistakeInWarning(String members, String mistake) throws Exception {
        assertThat(warnings(members)).singleElement().asString().contains(mistake);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "host4:8080,host5:9090,[2001:db8::1]:8080",
                "host1:8080,host2:8080,host40:8080",
                "host4:8081,host4:8082"
            })
    void shouldAcceptCorrectListWithOrWithoutThisNode(String members) throws Exception {
        assertThat(warnings(members)).isEmpty();
    }

    @Test
    void shouldAcceptAddressesOfProxies() throws Exception {
        flags.put("server.advertise_http", "https://proxy4:7000");

        assertThat(warnings("https://proxy4:7000,https://proxy5:7000")).isEmpty();
    }

    @Test
    void shouldWarnAboutPlaintextExceptDuringAccessMigration() throws Exception {
        String pem = TestAuthority.put(
                        directory.resolve("node.pem"),
                        TestAuthority.named("test").member().pem())
                .toString();
        flags.putAll(Map.of("tls.enabled", "true", "tls.certificate", pem, "tls.key", pem));
        assertThat(warnings("http://host4:8080")).singleElement().asString().contains("requires TLS");

        // During a migration to TLS, this setting lets the members still use plaintext.
        flags.put("tls.plain", "used");
        assertThat(warnings("http://host4:8080,https://host5:8080")).isEmpty();
    }

    private List<String> warnings(String members) throws InvalidConfigException {
        return ConfigLoader.load(sources(members), new TestHost()).warnings().stream()
                .filter(warning -> warning.startsWith("raft.initial_members: "))
                .toList();
    }

    private ConfigSources sources(String members) {
        flags.put("raft.initial_members", members);
        flags.put("storage.data_dir", directory.toString());
        return new ConfigSources(flags, Map.of(), Optional.empty());
    }
}
