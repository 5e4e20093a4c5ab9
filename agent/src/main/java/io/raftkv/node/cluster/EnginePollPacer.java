package io.raftkv.node.cluster;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import java.time.Duration;

/** Paces the requests that poll the Raft engine on the leader's management thread. */
public final class EnginePollPacer {
    private static final Duration POLL = Duration.ofMillis(5);

    private EnginePollPacer() {}

    /** Sleeps briefly while a request waits for the engine. The thread has no other work in the meantime. */
    public static void pause() {
        try {
            Thread.sleep(POLL.toMillis());
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    public static ApiException interrupted() {
        Thread.currentThread().interrupt();
        return new ApiException(ErrorCode.OUTCOME_UNKNOWN, "this node is stopping");
    }
}
