package io.raftkv.util;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** Produces a thread dump with one line per thread. Threads blocked on another thread's lock are listed first. */
public final class ThreadDumper {
    private static final int FRAMES_MAX = 40;

    private ThreadDumper() {}

    public static List<String> capture() {
        return Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(true, false, FRAMES_MAX))
                .sorted(Comparator.comparing((ThreadInfo thread) -> thread.getLockOwnerName() == null)
                        .thenComparing(ThreadInfo::getThreadName))
                .map(ThreadDumper::line)
                .toList();
    }

    private static String line(ThreadInfo thread) {
        StringBuilder line = new StringBuilder("thread name=\"")
                .append(thread.getThreadName())
                .append("\" state=")
                .append(thread.getThreadState());
        if (thread.getLockName() != null) {
            line.append(" waits_for=").append(thread.getLockName());
        }
        if (thread.getLockOwnerName() != null) {
            line.append(" held_by=\"").append(thread.getLockOwnerName()).append('"');
        }
        return line.append(" at=\"")
                .append(Arrays.stream(thread.getStackTrace())
                        .map(StackTraceElement::toString)
                        .collect(Collectors.joining(" < ")))
                .append('"')
                .toString();
    }
}
