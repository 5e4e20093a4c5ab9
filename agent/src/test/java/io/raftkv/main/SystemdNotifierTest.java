package io.raftkv.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Old versions of systemd can lose a notification, and then kill the service when its start times out. The agent
 * therefore repeats its readiness notification.
 */
final class SystemdNotifierTest {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(15);

    private final List<String> received = new ArrayList<>();
    private Duration elapsed = Duration.ZERO;

    @Test
    void shouldSignalReadinessDespiteLostNotifications() {
        int lost = 5;
        List<String> sent = new ArrayList<>();
        SystemdNotifier notifier = new SystemdNotifier(
                true,
                message -> {
                    sent.add(message);
                    if (sent.size() > lost) {
                        received.add(message);
                    }
                },
                pause -> elapsed = elapsed.plus(pause));

        notifier.notifyReady();

        assertThat(received).isNotEmpty().containsOnly("READY=1");
        assertThat(elapsed).isLessThan(START_TIMEOUT.dividedBy(2));
    }

    @Test
    void shouldNotSignalReadinessAfterStopping() {
        SystemdNotifier[] notifier = new SystemdNotifier[1];
        notifier[0] = new SystemdNotifier(true, received::add, pause -> notifier[0].stopping());

        notifier[0].notifyReady();

        assertThat(received).containsExactly("READY=1", "STOPPING=1");
    }

    @Test
    void shouldSendNoNotificationsWithoutSystemd() {
        SystemdNotifier notifier = new SystemdNotifier(false, received::add, pause -> elapsed = elapsed.plus(pause));

        notifier.notifyReady();
        notifier.stopping();

        assertThat(received).isEmpty();
        assertThat(elapsed).isZero();
    }
}
