package io.raftkv.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.Json;
import io.raftkv.api.node.ConfigResponse;
import io.raftkv.api.node.ReportedSetting;
import io.raftkv.tls.TestAuthority;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks where each port listens, and that the package's update check predicts it. */
final class LoopbackPortsTest {
    @TempDir
    private static Path directory;

    private final Map<String, String> environment =
            new HashMap<>(Map.of("RAFTKV_JWT_SECRET", "0123456789abcdef0123456789abcdef"));

    @BeforeAll
    static void issueCertificates() throws Exception {
        TestAuthority authority = TestAuthority.named("members");
        TestAuthority other = TestAuthority.named("clients");
        TestAuthority.put(directory.resolve("ca.pem"), authority.pem());
        TestAuthority.put(directory.resolve("node.pem"), authority.member().pem());
        TestAuthority.put(directory.resolve("other.pem"), other.pem());
        TestAuthority.put(directory.resolve("both.pem"), (other.pem() + authority.pem()).replace("\n", "\r\n"));
    }

    /** The columns are the settings, the hosts of the HTTP, Raft and etcd ports, the names, and the update's remedy. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                               | 127.0.0.1 - -                 | auto | server.http_addr=0.0.0.0:8080
            RAFT ETCD                                        | 127.0.0.1 127.0.0.1 127.0.0.1 | auto | server.http_addr=0.0.0.0:8080 etcd.addr=0.0.0.0:2379 raft.raft_addr=0.0.0.0:7000
            server.http_addr=0.0.0.0:8080                    | all - -                       | any  | ''
            server.http_addr=[::]:8080 ETCD                  | all - 127.0.0.1               | any  | etcd.addr=0.0.0.0:2379
            server.http_addr=10.0.0.4:8080 RAFT              | 10.0.0.4 127.0.0.1 -          | any  | raft.raft_addr=0.0.0.0:7000
            server.http_addr=localhost:8080                  | localhost - -                 | auto | server.names=auto
            server.http_addr=[::1]:8080 server.names=kv.test | [::1] - -                     | kv.test | ''
            server.http_addr=127.0.0.1:1 etcd.addr=0.0.0.0:2 | 127.0.0.1 - all               | any  | ''
            TOKENS ETCD                                      | all - all                     | any  | ''
            TOKENS RAFT                                      | all 127.0.0.1 -               | any  | raft.raft_addr=0.0.0.0:7000
            TOKENS auth.anonymous=admin                      | 127.0.0.1 - -                 | auto | server.http_addr=0.0.0.0:8080
            TOKENS TLS tls.plain=used                        | all - -                       | any  | ''
            TLS                                              | 127.0.0.1 - -                 | auto | server.http_addr=0.0.0.0:8080
            TLS tls.client_auth=true ETCD                    | all - all                     | any  | ''
            TLS tls.client_auth=true tls.plain=accepted      | 127.0.0.1 - -                 | auto | server.http_addr=0.0.0.0:8080
            TLS ETCD etcd.client_ca=~/other.pem              | 127.0.0.1 - all               | auto | server.http_addr=0.0.0.0:8080
            TOKENS TLS RAFT RAFT_TLS ETCD                    | all all all                   | any  | ''
            TOKENS RAFT RAFT_TLS raft.tls.plain=accepted     | all 127.0.0.1 -               | any  | raft.raft_addr=0.0.0.0:7000
            """)
    void shouldListenBeyondLoopbackOnlyWithCredentialsOrAHost(
            String settings, String hosts, String names, String remedy) throws Exception {
        AgentConfig config = load(settings).config();

        assertThat(Stream.of(
                                Optional.of(config.server().httpAddr()),
                                Optional.of(config.raft().raftAddr())
                                        .filter(any -> config.raft().enabled()),
                                config.etcd().map(EtcdConfig::addr))
                        .map(address -> address.map(each -> each.host().isEmpty() ? "all" : each.host())
                                .orElse("-"))
                        .collect(Collectors.joining(" ")))
                .isEqualTo(hosts);
        assertThat(config.server().names()).isEqualTo(names.equals("any") ? List.of() : List.of(names));
        assertThat(updateRemedy(settings)).isEqualTo(remedy);
    }

    @Test
    void shouldKeepTheRaftIdentityButAdvertiseOnlyReachableUrls() throws Exception {
        AgentConfig local = load("RAFT ETCD").config();
        AgentConfig open = load("RAFT server.http_addr=0.0.0.0:8080 raft.raft_addr=0.0.0.0:7000")
                .config();

        assertThat(local.raft().advertiseAddr())
                .isEqualTo("host4:7000")
                .isEqualTo(open.raft().advertiseAddr());
        assertThat(local.server().advertiseHttp()).isEqualTo("http://127.0.0.1:8080");
        assertThat(local.etcd().orElseThrow().advertiseUrl()).isEqualTo("http://127.0.0.1:2379");
        assertThat(open.server().advertiseHttp()).isEqualTo("http://host4:8080");
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft.join_addr=node1:8080", "raft.initial_members=host4:8080,node1:8080"})
    void shouldRefuseAMemberThatItsPeersCouldNotReach(String peers) throws Exception {
        assertThatThrownBy(() -> load("RAFT raft.raft_addr=host4:7000 " + peers))
                .hasMessageContainingAll("runbook show access", "server.http_addr=0.0.0.0:8080");
        assertThatThrownBy(() -> load("RAFT TOKENS " + peers))
                .hasMessageContainingAll("runbook show access", "raft.raft_addr=0.0.0.0:7000");

        assertThat(load("RAFT raft.raft_addr=0.0.0.0:7000 server.http_addr=0.0.0.0:8080 " + peers)
                        .config()
                        .isUnreachableForPeers())
                .isFalse();
    }

    @Test
    void shouldLetMembersOnOneHostUseLoopback() throws Exception {
        assertThat(load("RAFT raft.advertise_addr=localhost:7000 raft.join_addr=localhost:8081")
                        .config()
                        .raft()
                        .joinAddr())
                .hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "tls.client_auth=true, true",
        "tls.client_auth=true tls.ca=~/both.pem, true",
        "ETCD etcd.client_ca=~/both.pem, true",
        "tls.client_auth=true tls.ca=~/other.pem, false",
        "ETCD etcd.client_ca=~/other.pem, false",
        "tls.client_auth=true raft.tls.peer_name=member.raftkv raft.advertise_addr=127.0.0.1:7000, false"
    })
    void shouldRefuseARaftCaThatSignsClientsWithoutAPeerName(String clients, boolean refused) throws Exception {
        String settings = "TOKENS TLS RAFT RAFT_TLS " + clients;

        if (refused) {
            assertThatThrownBy(() -> load(settings)).hasMessageContaining("--set raft.tls.peer_name=NAME");
        } else {
            assertThat(load(settings).config().isSecured()).isTrue();
        }
        assertThat(updateRemedy(settings)).isEqualTo(refused ? "raft.tls.peer_name=NAME" : "");
    }

    private LoadedConfig load(String settings) throws InvalidConfigException {
        return ConfigLoader.load(new ConfigSources(flags(settings), environment, Optional.empty()), new TestHost());
    }

    private static Map<String, String> flags(String settings) {
        String tls = "%1$s.enabled=true %1$s.ca=~/ca.pem %1$s.certificate=~/node.pem %1$s.key=~/node.pem";
        Map<String, String> flags = new HashMap<>();
        Pattern.compile(" ")
                .splitAsStream(settings.replace("RAFT_TLS", tls.formatted("raft.tls"))
                        .replace("TLS", tls.formatted("tls"))
                        .replace("RAFT", "raft.enabled=true")
                        .replace("ETCD", "etcd.addr=:2379")
                        .replace("TOKENS", "auth.enabled=true")
                        .replace("~", directory.toString()))
                .filter(setting -> !setting.isEmpty())
                .map(setting -> setting.split("=", 2))
                .forEach(setting -> flags.put(setting[0], setting[1]));
        return flags;
    }

    /** Returns the settings that the package's script asks for, given the output of {@code raftkv-agent --settings}. */
    private static String updateRemedy(String settings) throws Exception {
        Map<String, String> flags = flags(settings);
        List<ReportedSetting> reported = ConfigFile.read("", new byte[0]).settings().stream()
                .map(each -> new ReportedSetting(
                        each.key(), flags.getOrDefault(each.key(), each.value().orElse(null)), "file", "f:1", false))
                .toList();
        ProcessBuilder builder =
                new ProcessBuilder("sh", "-ec", ". ../../packaging/packages/agent/check-update.sh; check_settings");
        builder.environment().put("settings", Json.text(new ConfigResponse("host4", "f", reported, List.of())));
        Process check = builder.redirectErrorStream(true).start();
        String output = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(check.waitFor()).as(output).isEqualTo(output.isEmpty() ? 0 : 1);
        return Pattern.compile("--set (\\S+)")
                .matcher(output)
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.joining(" "));
    }
}
