package io.raftkv.ctl.base.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FreePortFinderTest {
    @Test
    void shouldChooseDistinctBindablePortsOutsideTheEphemeralRange() throws Exception {
        var ports = FreePortFinder.choose(20);

        assertThat(ports).hasSize(20).doesNotHaveDuplicates().noneMatch(port -> port >= 32_768 && port <= 60_999);
        for (int port : ports) {
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
        }
    }

    @Test
    void shouldNotChooseAPortAgainWhileItsAgentMayStillBeStarting() throws Exception {
        List<Integer> ports = new ArrayList<>();
        for (int playground = 0; playground < 100; playground++) {
            ports.addAll(FreePortFinder.choose(6));
        }

        assertThat(ports).doesNotHaveDuplicates();
    }
}
