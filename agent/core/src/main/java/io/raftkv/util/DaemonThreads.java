package io.raftkv.util;

import java.util.concurrent.ThreadFactory;

/** Creates named daemon threads. */
public final class DaemonThreads {
    private DaemonThreads() {}

    /** Returns a thread factory for an executor. */
    public static ThreadFactory factory(String name) {
        return task -> create(name, task);
    }

    public static Thread create(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    public static Thread start(String name, Runnable task) {
        Thread thread = create(name, task);
        thread.start();
        return thread;
    }
}
