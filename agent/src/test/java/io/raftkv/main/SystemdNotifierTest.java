package io.raftkv.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Old versions of systemd lose messages, and kill a service whose readiness they did not hear of. */
final class SystemdNotifierTest {
    private static final Duration TIME_FOR_A_START = Duration.ofMinutes(15);

    private final List<String> received = new ArrayList<>();
    private Duration passed = Duration.ZERO;

    @Test
    void shouldSignalReadinessDespiteLostNotifications() {
        int lost = 5;
        List<String> output = new ArrayList<>();
        SystemdNotifier supervisor = new SystemdNotifier(
                true,
                message -> {
                    output.add(message);
                    if (output.size() > lost) {
                        received.add(message);
                    }
                },
                pause -> passed = passed.plus(pause));

        supervisor.notifyReady();

        assertThat(received).isNotEmpty().containsOnly("READY=1");
        assertThat(passed).isLessThan(TIME_FOR_A_START.dividedBy(2));
    }

    @Test
    void shouldNotSignalReadinessAfterStopping() {
        SystemdNotifier[] supervisor = new SystemdNotifier[1];
        supervisor[0] = new SystemdNotifier(true, received::add, pause -> supervisor[0].stopping());

        supervisor[0].notifyReady();

        assertThat(received).containsExactly("READY=1", "STOPPING=1");
    }

    @Test
    void shouldSendNoNotificationsWithoutSystemd() {
        SystemdNotifier supervisor = new SystemdNotifier(false, received::add, pause -> passed = passed.plus(pause));

        supervisor.notifyReady();
        supervisor.stopping();

        assertThat(received).isEmpty();
        assertThat(passed).isZero();
    }
}
