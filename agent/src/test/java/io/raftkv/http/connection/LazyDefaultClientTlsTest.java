package io.raftkv.http.connection;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class LazyDefaultClientTlsTest {
    @Test
    void shouldSupportConnectingToTlsMember() throws Exception {
        LazyDefaultClientTls tls = new LazyDefaultClientTls();
        tls.start();

        assertThat(tls.newSSLEngine("node1", 8080).getEnabledProtocols()).contains("TLSv1.3");
        assertThat(tls.newSSLEngine("node2", 8080).getPeerHost()).isEqualTo("node2");
        tls.stop();
    }
}
