package io.raftkv.raft.jraft;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** Something that an engine which is alive does soon after it was asked. */
final class LivenessProbe {
    final String meaning;
    final String thread;
    private final Executor executor;
    private final Runnable question;
    private volatile boolean answered = true;
    private boolean asked;
    private int silentLooks;

    /**
     * @param meaning of its absence
     * @param thread name of the only thread of {@code executor}
     * @param question returns once there is an answer
     */
    LivenessProbe(String meaning, String thread, Executor executor, Runnable question) {
        this.meaning = meaning;
        this.thread = thread;
        this.executor = executor;
        this.question = question;
    }

    boolean isMissing(boolean idle) {
        if (answered) {
            answered = false;
            asked = false;
            silentLooks = 0;
        } else if (idle) {
            silentLooks++;
        }
        asked = asked || ask();
        return silentLooks > Watchdog.SILENT_LOOKS_MAX;
    }

    private boolean ask() {
        try {
            executor.execute(() -> {
                question.run();
                answered = true;
            });
            return true;
        } catch (RejectedExecutionException full) {
            return false;
        }
    }
}
