package io.raftkv.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ErrorCode;
import io.raftkv.disk.Disk;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Tests that writes are rejected while free disk space is below the reserve, and are accepted again afterward. */
final class DiskReserveGuardTest {
    private static final Path DATA = Path.of("/data");

    private long free = 1000;
    private boolean fails;
    private final DiskReserveGuard reserve = new DiskReserveGuard("node1", disk(), DATA, 512);

    @Test
    void shouldReturn507BelowReserveAndRecoverAutomatically() {
        reserve.measure();
        assertThat(reserve.rejection()).isEmpty();

        free = 511;
        assertThat(reserve.rejection()).as("not measured yet").isEmpty();
        reserve.measure();
        assertThat(reserve.rejection()).hasValueSatisfying(refusal -> {
            assertThat(refusal.code()).isEqualTo(ErrorCode.NO_SPACE);
            assertThat(refusal.code().httpStatus()).isEqualTo(507);
            assertThat(refusal.getMessage())
                    .contains("disk of node1 has 511B free")
                    .contains("reserve of 512B");
        });

        free = 512;
        reserve.measure();
        assertThat(reserve.rejection()).isEmpty();
    }

    @Test
    void shouldKeepLastValueWhenMeasurementFails() {
        free = 0;
        reserve.measure();
        fails = true;
        free = 1000;
        reserve.measure();
        assertThat(reserve.isLow()).isTrue();
    }

    @Test
    void shouldAllowWritesBeforeFirstMeasurement() {
        assertThat(reserve.rejection()).isEmpty();
    }

    /** Returns a fake disk that only reports its free space. */
    private Disk disk() {
        return (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (proxy, method, arguments) -> {
                    if (!method.getName().equals("usableBytes") || !arguments[0].equals(DATA)) {
                        throw new AssertionError("not expected: " + method);
                    }
                    if (fails) {
                        throw new IOException("gone");
                    }
                    return free;
                });
    }
}
