package io.raftkv.linearizability;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Records operations as they run. This class is thread-safe. */
public final class History {
    private final List<Operation> operations = new ArrayList<>();
    private int lastNumber;

    /** An operation in flight. Call exactly one of its methods, or none if the request definitely had no effect. */
    public final class Pending {
        private final int number;
        private final String client;
        private final Request request;
        private final long invoked;

        private Pending(int number, String client, Request request) {
            this.number = number;
            this.client = client;
            this.request = request;
            this.invoked = System.nanoTime();
        }

        /** Records the response. */
        public void returned(Outcome outcome) {
            add(new Operation(number, client, invoked, System.nanoTime(), request, outcome));
        }

        /** Records a missing or inconclusive response. A read without a result is omitted from the history. */
        public void unknown() {
            if (request instanceof Request.Write) {
                add(new Operation(number, client, invoked, Operation.NEVER, request, new Outcome.Unknown()));
            }
        }
    }

    /** Must be called immediately before the request is sent. */
    public Pending begin(String client, Request request) {
        int number;
        synchronized (this) {
            number = ++lastNumber;
        }
        return new Pending(number, client, request);
    }

    /** Returns the operations recorded so far, in invocation order. */
    public synchronized List<Operation> operations() {
        return operations.stream()
                .sorted(Comparator.comparingInt(Operation::number))
                .toList();
    }

    public synchronized int size() {
        return operations.size();
    }

    private synchronized void add(Operation operation) {
        operations.add(operation);
    }
}
