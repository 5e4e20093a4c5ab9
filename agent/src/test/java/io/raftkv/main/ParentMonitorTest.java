package io.raftkv.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ParentMonitorTest {
    @Test
    void shouldRunCallbackOnlyWhenParentClosesPipe() throws Exception {
        CountDownLatch abandoned = new CountDownLatch(1);
        PipedOutputStream parent = new PipedOutputStream();
        ParentMonitor.start(new PipedInputStream(parent), abandoned::countDown);

        parent.write(new byte[] {1, 2, 3});
        parent.flush();
        assertThat(abandoned.getCount()).isEqualTo(1);
        parent.close();

        assertThat(abandoned.await(10, TimeUnit.SECONDS)).isTrue();
    }
}
