package io.raftkv.ctl.cli;

import com.sun.management.GarbageCollectionNotificationInfo;
import java.lang.management.ManagementFactory;
import java.util.List;
import javax.management.ListenerNotFoundException;
import javax.management.NotificationEmitter;
import javax.management.NotificationListener;
import javax.management.openmbean.CompositeData;

/**
 * Detects SIGQUIT. The JVM reserves that signal for thread dumps and allows no handler. So the launcher hides the dump and adds a
 * class histogram to it, which causes a garbage collection that this class can observe.
 */
public final class QuitSignal implements AutoCloseable {
    private static final int NUMBER = 3;
    private static final String CAUSE = "Heap Inspection Initiated GC";

    private final List<NotificationEmitter> collectors = ManagementFactory.getGarbageCollectorMXBeans().stream()
            .map(NotificationEmitter.class::cast)
            .toList();
    private final NotificationListener listener;

    /** Runs {@code handler} on each SIGQUIT, unless the caller of raftkvctl ignores that signal. */
    public QuitSignal(Runnable handler) {
        listener = (notification, unused) -> {
            if (notification.getUserData() instanceof CompositeData data
                    && GarbageCollectionNotificationInfo.from(data).getGcCause().equals(CAUSE)
                    && !CallerState.ofThisProcess().ignoredSignals().contains(NUMBER)) {
                handler.run();
            }
        };
        collectors.forEach(collector -> collector.addNotificationListener(listener, null, null));
    }

    @Override
    public void close() {
        for (NotificationEmitter collector : collectors) {
            try {
                collector.removeNotificationListener(listener);
            } catch (ListenerNotFoundException alreadyClosed) {
                return;
            }
        }
    }
}
