package io.raftkv.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class UnresolvedAddressDiagnosticsTest {
    @Test
    void shouldBlameTheHostNameOnlyIfItCausedTheFailure() throws Exception {
        TestHost host = new TestHost();
        Map<String, String> settings =
                Map.of("raft.enabled", "true", "raft.bootstrap", "true", "raft.raft_addr", "kv-0:7000");
        AgentConfig config = ConfigLoader.load(new ConfigSources(settings, Map.of(), Optional.empty()), host)
                .config();
        IOException failure = new IOException(new UnknownHostException());
        assertThat(UnresolvedAddressDiagnostics.explain(config, failure, host)).isEmpty();

        host.unresolved = "kv-0";

        assertThat(UnresolvedAddressDiagnostics.explain(config, failure, host).orElseThrow())
                .startsWith("raft.raft_addr: this node's own host name kv-0 does not resolve");
        assertThat(UnresolvedAddressDiagnostics.explain(config, new IOException("disk full"), host))
                .isEmpty();
    }
}
