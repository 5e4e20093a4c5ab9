package io.raftkv.ctl.feature.backup.create;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class FollowThreadsTest {
    @Test
    void shouldAbandonAHungStepAfterTheStopTimeout() throws IOException {
        FollowThreads threads = new FollowThreads(() -> true, Duration.ofMillis(1));

        assertThat(threads.run(() -> new CountDownLatch(1).await(1, TimeUnit.MINUTES)))
                .isEmpty();
    }

    @Test
    void shouldExitWithTheCauseIfAnUpdateHasRemovedCode() {
        FollowThreads threads = new FollowThreads(() -> false, Duration.ofMinutes(1));

        assertThatThrownBy(() -> threads.run(() -> {
                    throw new UnsatisfiedLinkError("libnet.so");
                }))
                .isInstanceOf(CtlException.class)
                .hasMessageContaining("libnet.so");
    }
}
