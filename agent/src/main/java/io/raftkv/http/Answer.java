package io.raftkv.http;

import io.raftkv.http.BodyReader.BodyBudget;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Invocable;

/**
 * The answer of one exchange on its way to the client. The client must read it within a time that depends on its size.
 * Large answers are counted together, so that clients that never read theirs cannot fill the memory.
 */
final class Answer {
    /** Smaller answers are not worth counting: a connection has one at a time. */
    private static final int LARGE_BYTES = 64 << 10;

    /** A client has this long, and more for large answers: 32 KiB a second is enough. */
    static final Duration TAKING_TIME = Duration.ofSeconds(20);

    private static final Duration TAKING_TIME_PER_KIBIBYTE = Duration.ofMillis(1000 / 32);

    private final Response response;
    private final BodyBudget budget;
    private int bytes;
    private int countedBytes;
    private volatile long takenUntilNanos;

    Answer(Response response, BodyBudget budget) {
        this.response = response;
        this.budget = budget;
    }

    int status() {
        return response.getStatus();
    }

    int bytes() {
        return bytes;
    }

    void header(HttpField field) {
        response.getHeaders().put(field);
    }

    String header(HttpHeader header) {
        return response.getHeaders().get(header);
    }

    /** How much an answer of this size counts: its bytes if it is large, otherwise nothing. */
    static int weight(byte[] content) {
        return content.length < LARGE_BYTES ? 0 : content.length;
    }

    /**
     * @param counted bytes taken from the budget; {@link #giveBack} returns them when the client has read the answer
     */
    void send(int status, byte[] content, int counted, Callback taken) {
        response.setStatus(status);
        if (status != 204 && status != 304) {
            response.getHeaders().put(HttpHeader.CONTENT_LENGTH, content.length);
        }
        bytes = content.length;
        countedBytes = counted;
        takenUntilNanos =
                System.nanoTime() + TAKING_TIME.toNanos() + TAKING_TIME_PER_KIBIBYTE.toNanos() * (content.length >> 10);
        if (status == 304) {
            // Jetty adds a length to an answer that it gets in one piece, and caches would take that 0 for the value's.
            response.write(false, null, Callback.from(() -> response.write(true, null, taken), taken::failed));
        } else {
            response.write(true, ByteBuffer.wrap(content), taken);
        }
    }

    /** Starts an answer that its sender writes and supervises itself, so it is never overdue here. */
    Response stream() {
        response.setStatus(200);
        return response;
    }

    void streamed(long streamedBytes) {
        bytes = (int) Math.min(Integer.MAX_VALUE, streamedBytes);
    }

    /** The client has read it, or it failed. In both cases it is no longer in memory. */
    void giveBack() {
        budget.giveBack(countedBytes);
    }

    /** Sent, but not read in time. */
    boolean isOverdue() {
        return takenUntilNanos != 0 && System.nanoTime() - takenUntilNanos > 0;
    }

    /**
     * Reads and drops the rest of a request body that was still arriving when the answer was sent. If we closed the
     * connection at once, it would be reset, and a client that sends everything before it reads would never see why it
     * was refused. Limited in bytes and by the time limit of the exchange; nothing is kept in memory.
     */
    static final class Drain implements Runnable, Invocable {
        private static final long BYTES_MAX = 64L << 20;

        private final Request request;
        private final Consumer<Throwable> done;
        private final AtomicBoolean finished = new AtomicBoolean();
        private long dropped;

        Drain(Request request, Consumer<Throwable> done) {
            this.request = request;
            this.done = done;
        }

        /** A client that expects 100 (Continue) has not sent the body and will not, so there is nothing to wait for. */
        static boolean isNeeded(Request request, boolean bodyComplete) {
            return !bodyComplete
                    && request.getLength() != 0
                    && (request.getLength() > 0 || request.getHeaders().contains(HttpHeader.TRANSFER_ENCODING))
                    && !request.getHeaders().contains(HttpHeader.EXPECT);
        }

        @Override
        public void run() {
            while (!finished.get()) {
                Content.Chunk chunk = request.read();
                if (chunk == null) {
                    request.demand(this);
                    return;
                }
                if (Content.Chunk.isFailure(chunk)) {
                    finish(chunk.getFailure());
                    return;
                }
                dropped += chunk.remaining();
                boolean last = chunk.isLast();
                chunk.release();
                if (last || dropped > BYTES_MAX) {
                    // Jetty closes a connection if its request was not read to the end.
                    finish(null);
                    return;
                }
            }
        }

        void giveUp() {
            finish(new TimeoutException("the client kept sending the body after the response was sent"));
        }

        private void finish(Throwable failure) {
            if (finished.compareAndSet(false, true)) {
                done.accept(failure);
            }
        }

        @Override
        public InvocationType getInvocationType() {
            return InvocationType.NON_BLOCKING;
        }
    }

    /**
     * How far a request has got, which decides what its one answer may still say. Threads race here on purpose: the one
     * that has a result, the one that checks the time limit, and the one that is about to propose.
     */
    static final class Handover {
        private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.OPEN);

        enum Stage {
            /** Nothing was done yet. An answer may say so, but then the request must not be handed over any more. */
            OPEN,
            /** From here on, the request may take effect even if no answer comes. */
            HANDED_OVER,
            ANSWERED
        }

        Stage stage() {
            return stage.get();
        }

        boolean isAnswered() {
            return stage.get() == Stage.ANSWERED;
        }

        /**
         * From here on, the request may take effect even if no answer comes.
         *
         * @return false if it was already answered, perhaps with "no effect": then it must not take effect
         */
        boolean handOver() {
            return stage.compareAndSet(Stage.OPEN, Stage.HANDED_OVER) || stage.get() == Stage.HANDED_OVER;
        }

        /** Nothing was proposed after all. */
        void takeBack() {
            stage.compareAndSet(Stage.HANDED_OVER, Stage.OPEN);
        }

        /** Whether the caller is the one to answer, however far the request has got. */
        boolean claimAnswer() {
            return stage.getAndSet(Stage.ANSWERED) != Stage.ANSWERED;
        }

        /** Whether the caller may send an answer that fits {@code seen}. False if the request has moved on since. */
        boolean claimAnswerAt(Stage seen) {
            return seen != Stage.ANSWERED && stage.compareAndSet(seen, Stage.ANSWERED);
        }
    }
}
