package io.raftkv.ctl.base.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class ProcessIdentityTest {
    @Test
    void shouldReportCurrentProcessAsRunning() throws Exception {
        ProcessIdentity own = ProcessIdentity.of(ProcessHandle.current().pid()).orElseThrow();

        assertThat(own.state()).contains(LiveProcessState.RUNNING);
    }

    @Test
    void shouldRoundTripThroughText() throws Exception {
        ProcessIdentity own = ProcessIdentity.of(ProcessHandle.current().pid()).orElseThrow();

        assertThat(ProcessIdentity.parse(own.format())).isEqualTo(own);
    }

    @Test
    void shouldDetectPidReuse() throws Exception {
        ProcessIdentity own = ProcessIdentity.of(ProcessHandle.current().pid()).orElseThrow();

        assertThat(new ProcessIdentity(own.pid(), own.startTicks() + 1, own.bootId()).state())
                .isEmpty();
        assertThat(new ProcessIdentity(own.pid(), own.startTicks(), "another boot").state())
                .isEmpty();
    }

    @Test
    void shouldDetectProcessExit() throws Exception {
        Process process = new ProcessBuilder("sleep", "600").start();
        ProcessIdentity identity = ProcessIdentity.of(process.pid()).orElseThrow();

        process.destroyForcibly().waitFor();

        assertThat(identity.state()).isEmpty();
    }

    @Test
    void shouldRejectMalformedLine() {
        assertThatThrownBy(() -> ProcessIdentity.parse("4711")).isInstanceOf(IllegalArgumentException.class);
    }
}
