package io.raftkv.raft.jraft;

import com.alipay.remoting.TimerHolder;
import com.alipay.remoting.serialization.SerializerManager;
import java.time.Duration;

/** Settings of the engine's libraries that hold for the whole process; system properties that an operator set win. */
final class EngineProperties {
    private static final int CHANNEL_LOW_MARK_BYTES = 32 << 20;

    /**
     * The engine treats a member as unreachable if its channel is full. So the largest frame must fit, with some
     * heartbeats and small entries.
     */
    static final int CHANNEL_HIGH_MARK_BYTES = BoundedFrameDecoder.FRAME_BYTES_MAX + (16 << 20);

    private static final Duration REQUEST_TIMER_TICK = Duration.ofMillis(100);

    private EngineProperties() {}

    /** To be called before any class of the engine is touched. */
    static void apply() {
        setIfAbsent("bolt.channel_write_buf_low_water_mark", Integer.toString(CHANNEL_LOW_MARK_BYTES));
        setIfAbsent("bolt.channel_write_buf_high_water_mark", Integer.toString(CHANNEL_HIGH_MARK_BYTES));
        // Otherwise the library looks for its own logging configuration, with methods that logback no longer has.
        setIfAbsent("sofa.middleware.log.disable", "true");
        setIfAbsent("sofa.middleware.log.internal.level", "ERROR");
        // The engine's messages were generated before protobuf 22, which warns about each type once on standard error.
        // What it warns about needs somebody who can already talk to the Raft port.
        setIfAbsent("com.google.protobuf.use_unsafe_pre22_gencode", "true");
        // The library that sends the engine's requests measures their time limits with a clock that ticks for ever, a
        // hundred times a second. The limits are much longer.
        EngineInternals.set(TimerHolder.getTimer(), "tickDuration", REQUEST_TIMER_TICK.toNanos());
        SerializerManager.addSerializer(SerializerManager.Hessian2, new RejectingSerializer());
    }

    private static void setIfAbsent(String property, String value) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, value);
        }
    }
}
