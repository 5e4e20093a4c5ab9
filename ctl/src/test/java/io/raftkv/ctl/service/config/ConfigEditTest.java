package io.raftkv.ctl.service.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.config.ConfigFile;
import io.raftkv.ctl.base.output.CtlException;
import java.io.StringReader;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ConfigEditTest {
    private static final String FILE = """
            # How we run it.
            server:
              http_addr: ":8080"   # behind the proxy

            cache:
              max_size: 10000      # keys
              ttl: 0
            # The others.
            raft:
              enabled: true
              node_id: node1
              tls:
                enabled: false
            """;

    private static String apply(String text, ConfigEdit... edits) {
        return ConfigEdit.apply("config.yaml", text, List.of(edits));
    }

    private static ConfigEdit set(String key, String value) {
        return new ConfigEdit(key, value);
    }

    @Test
    void shouldChangeOneValueAndNothingAroundIt() {
        assertThat(apply(FILE, set("cache.max_size", "100000")))
                .isEqualTo(FILE.replace("max_size: 10000 ", "max_size: 100000 "));
        assertThat(apply(FILE, set("raft.tls.enabled", "false"))).isEqualTo(FILE);
    }

    @Test
    void shouldWriteAListAsAListAndAnIpv6AddressAsText() {
        String listed = apply(FILE, set("server.names", "[\"a\",\"b\"]"));

        assertThat(listed).contains("  names: [\"a\",\"b\"]\n");
        assertThat(apply(listed, set("server.names", "[c]"))).isEqualTo(listed.replace("[\"a\",\"b\"]", "[c]"));
        assertThat(apply(FILE, set("server.http_addr", "[::1]:8080"))).contains("http_addr: '[::1]:8080'");
    }

    @Test
    void shouldAddAKeyToItsSection() {
        assertThat(apply(FILE, set("cache.max_bytes", "128MiB")))
                .isEqualTo(FILE.replace("  ttl: 0\n", "  ttl: 0\n  max_bytes: 128MiB\n"));
        assertThat(apply(FILE, set("raft.election_timeout", "2s"))).isEqualTo(FILE + "  election_timeout: 2s\n");
    }

    @Test
    void shouldAddASectionThatIsMissing() {
        assertThat(apply(FILE, set("log.level", "warn"), set("log.access", "true")))
                .isEqualTo(FILE + "log:\n  level: warn\n  access: true\n");
        assertThat(apply("", set("log.level", "warn"))).isEqualTo("log:\n  level: warn\n");
        assertThat(apply("# nothing yet\n", set("log.level", "warn")))
                .isEqualTo("# nothing yet\nlog:\n  level: warn\n");
        assertThat(apply("log:\ncache:\n  ttl: 1h\n", set("log.level", "warn")))
                .isEqualTo("log:\n  level: warn\ncache:\n  ttl: 1h\n");
    }

    @Test
    void shouldRemoveKey() {
        assertThat(apply(FILE, set("cache.ttl", null))).isEqualTo(FILE.replace("  ttl: 0\n", ""));
        assertThat(apply(FILE, set("log.level", null))).isEqualTo(FILE);
    }

    @Test
    void shouldWriteEveryValueSoThatTheAgentReadsIt() {
        for (String value : List.of("/srv/a b", "/srv/#1", "/srv/it's", "/srv/a: b", "/srv/größe")) {
            String changed = apply(FILE, set("storage.data_dir", value));
            assertThat(ConfigFile.read("x", new StringReader(changed)).settings())
                    .as(changed)
                    .anySatisfy(setting -> {
                        assertThat(setting.key()).isEqualTo("storage.data_dir");
                        assertThat(setting.value()).contains(value);
                    });
        }
    }

    @Test
    void shouldPreserveLineEndingsAndLayout() {
        String windows = FILE.replace("\n", "\r\n");
        assertThat(apply(windows, set("cache.max_size", "5")))
                .isEqualTo(windows.replace("max_size: 10000 ", "max_size: 5 "));
        assertThat(apply("cache: {max_size: 7, ttl: 0}\n", set("cache.max_size", "5")))
                .isEqualTo("cache: {max_size: 5, ttl: 0}\n");
    }

    @Test
    void shouldPreserveTextAfterMultilineList() {
        String list = "raft:\n  join_addr:\n    - a:8080\n    - b:8080\n";
        String rest = "# the cache\ncache:\n  ttl: 0\n";

        assertThat(apply(list + rest, set("raft.enabled", "true"))).isEqualTo(list + "  enabled: true\n" + rest);
        assertThat(apply(list + rest, set("raft.join_addr", "c:8080")))
                .isEqualTo("raft:\n  join_addr: c:8080\n" + rest);
    }

    @Test
    void shouldAddAndRemoveKeysInFlowMapping() {
        String text = "cache: {max_size: 7, ttl: '0'}  # small\n";

        assertThat(apply(text, set("cache.max_size", null))).isEqualTo("cache:\n  ttl: '0'  # small\n");
        assertThat(apply("log: {level: warn}\n", set("log.access", "true")))
                .isEqualTo("log:\n  level: warn\n  access: true\n");
    }

    @Test
    void shouldRequireAUnitForASmallSize() {
        assertThatThrownBy(() -> ConfigEdit.parse("limits.max_key_size=4")).hasMessageContaining("needs a unit");

        for (String pair :
                List.of("limits.max_key_size=4B", "limits.max_key_size=4096", "storage.reserve=0", "audit.keep=4")) {
            assertThat(ConfigEdit.parse(pair).describe()).isEqualTo("set " + pair);
        }
    }

    @Test
    void shouldRejectInvalidKeyOrValue() {
        assertThatThrownBy(() -> apply(FILE, set("cache.max_size", "many")))
                .isInstanceOf(CtlException.class)
                .hasMessageContaining("cache.max_size");
        assertThatThrownBy(() -> apply(FILE, set("cache.maxsize", "5")))
                .isInstanceOf(CtlException.class)
                .hasMessageContaining("max_size");
    }
}
