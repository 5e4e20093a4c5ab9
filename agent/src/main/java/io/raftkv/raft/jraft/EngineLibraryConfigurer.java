package io.raftkv.raft.jraft;

import com.alipay.remoting.TimerHolder;
import com.alipay.remoting.serialization.SerializerManager;
import java.time.Duration;

/** Applies process-wide settings for the engine's libraries. System properties set by the operator take precedence. */
final class EngineLibraryConfigurer {
    private static final int CHANNEL_LOW_MARK_BYTES = 32 << 20;

    /**
     * The engine treats a member with a full channel as unreachable, so the largest frame must fit along with some
     * heartbeats and small entries.
     */
    static final int CHANNEL_HIGH_MARK_BYTES = BoundedFrameDecoder.FRAME_BYTES_MAX + (16 << 20);

    /** Smaller than a chunk, because the engine reads this much even if {@code raft.snapshot_bandwidth} allows less. */
    private static final int SNAPSHOT_READ_BYTES = 64 << 10;

    private static final Duration REQUEST_TIMER_TICK = Duration.ofMillis(100);

    private EngineLibraryConfigurer() {}

    /** Applies the settings. Must be called before any engine class is used. */
    static void apply() {
        setIfAbsent("bolt.channel_write_buf_low_water_mark", Integer.toString(CHANNEL_LOW_MARK_BYTES));
        setIfAbsent("bolt.channel_write_buf_high_water_mark", Integer.toString(CHANNEL_HIGH_MARK_BYTES));
        // Disables the engine's object pools. Each thread's pool would keep up to 256 replication buffers of up to
        // 4 MiB, which is enough to exhaust the leader's heap.
        setIfAbsent("jraft.recyclers.maxCapacityPerThread", "0");
        // The engine grows a snapshot chunk's buffer in steps of this size, and copies the buffer at each step.
        // With the default of 1 KiB, a leader copies each byte 256 times.
        setIfAbsent("jraft.byte_buf.size", Integer.toString(SNAPSHOT_READ_BYTES));
        // Otherwise the library looks for its own logging configuration, with methods that logback no longer has.
        setIfAbsent("sofa.middleware.log.disable", "true");
        setIfAbsent("sofa.middleware.log.internal.level", "ERROR");
        // The engine's messages were generated before protobuf 22, which warns once per type on standard error.
        // Exploiting the reported issue requires access to the Raft port.
        setIfAbsent("com.google.protobuf.use_unsafe_pre22_gencode", "true");
        // The RPC library's timeout timer ticks 100 times a second even when idle. The timeouts do not need that
        // resolution.
        EngineInternals.set(TimerHolder.getTimer(), "tickDuration", REQUEST_TIMER_TICK.toNanos());
        SerializerManager.addSerializer(SerializerManager.Hessian2, new RejectingSerializer());
    }

    private static void setIfAbsent(String property, String value) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, value);
        }
    }
}
