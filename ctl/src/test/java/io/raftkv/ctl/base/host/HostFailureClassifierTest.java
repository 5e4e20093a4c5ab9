package io.raftkv.ctl.base.host;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class HostFailureClassifierTest {
    @Test
    void shouldShowOnlyTheMessageOfAJsonErrorAboutAFullDisk() {
        CommandExit exit = new CommandExit(1, "{\"kind\":\"Error\",\"error\":\"/data: No space left on device\"}");

        assertThat(HostFailureClassifier.of("node1", HostCommand.of("raftkv-agent"), exit)
                        .orElseThrow())
                .hasMessage("node1: a disk on the host is full: /data: No space left on device");
    }
}
