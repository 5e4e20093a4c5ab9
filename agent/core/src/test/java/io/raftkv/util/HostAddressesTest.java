package io.raftkv.util;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Uses address literals as host names, so that no DNS server is queried. */
final class HostAddressesTest {
    @Test
    void shouldKeepOnlyTheAddressesThatTheNameResolvesTo() throws UnknownHostException {
        assertThat(isCurrentAfterLookup("127.0.0.2", "127.0.0.2")).isTrue();
        assertThat(isCurrentAfterLookup("127.0.0.2", "127.0.0.3")).isFalse();
    }

    @Test
    void shouldKeepAnAddressWhileTheNameDoesNotResolve() throws UnknownHostException {
        assertThat(isCurrentAfterLookup("[invalid", "127.0.0.3")).isTrue();
    }

    private static boolean isCurrentAfterLookup(String host, String connectedTo) throws UnknownHostException {
        HostAddresses addresses = new HostAddresses(host, Duration.ZERO, Runnable::run);
        InetAddress address = InetAddress.getByName(connectedTo);
        addresses.add(address);
        return addresses.isCurrent(address);
    }
}
