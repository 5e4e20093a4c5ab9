package io.raftkv.ctl.feature.bench;

import io.raftkv.ctl.base.output.CtlException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.Histogram;

/** Generates load from concurrent clients, each of which sends one request at a time. */
final class LoadGenerator {
    /** Divides the duration to give the unmeasured warm-up period, in which connections open and caches fill. */
    private static final int WARM_UP_FRACTION = 10;

    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(20);

    private final int clients;
    private final Duration duration;
    private final BooleanSupplier stopped;

    /**
     * Creates a load generator.
     *
     * @param stopped polled after each request; returns true to stop early
     */
    LoadGenerator(int clients, Duration duration, BooleanSupplier stopped) {
        this.clients = clients;
        this.duration = duration;
        this.stopped = stopped;
    }

    LoadResult run(BenchRequestSender request) {
        long startNanos = System.nanoTime();
        long countFrom = startNanos + duration.toNanos() / WARM_UP_FRACTION;
        long end = startNanos + duration.toNanos();
        AtomicReference<CtlException> failure = new AtomicReference<>();
        List<Client> threads = new ArrayList<>();
        for (int i = 0; i < clients; i++) {
            Client client = new Client(request, countFrom, end, failure);
            client.start();
            threads.add(client);
        }
        Histogram all = newHistogram();
        long failed = 0;
        for (Client client : threads) {
            client.joinUninterruptibly();
            all.add(client.latencies);
            failed += client.failed;
        }
        Duration counted = Duration.ofNanos(Math.max(1, Math.min(end, System.nanoTime()) - countFrom));
        return new LoadResult(all, counted, failed, failure.get());
    }

    /** Returns a histogram for latencies in nanoseconds, which is accurate to within 1% and grows as needed. */
    static Histogram newHistogram() {
        return new Histogram(2);
    }

    private final class Client extends Thread {
        private final BenchRequestSender request;
        private final long countFrom;
        private final long end;
        private final AtomicReference<CtlException> failure;
        private final Histogram latencies = newHistogram();
        private long failed;

        Client(BenchRequestSender request, long countFrom, long end, AtomicReference<CtlException> failure) {
            super("bench-client");
            setDaemon(true);
            this.request = request;
            this.countFrom = countFrom;
            this.end = end;
            this.failure = failure;
        }

        /** Always measures at least one request, even if this thread first runs after the end. */
        @Override
        public void run() {
            long now = System.nanoTime();
            do {
                long sent = now;
                boolean succeeded = attempt();
                now = System.nanoTime();
                if (now - countFrom >= 0) {
                    if (succeeded) {
                        latencies.recordValue(now - sent);
                    } else {
                        failed++;
                    }
                }
            } while (now - end < 0 && !stopped.getAsBoolean());
        }

        private boolean attempt() {
            try {
                request.send();
                return true;
            } catch (CtlException e) {
                failure.compareAndSet(null, e);
                LockSupport.parkNanos(PAUSE_AFTER_FAILURE.toNanos());
                return false;
            }
        }

        void joinUninterruptibly() {
            boolean interrupted = false;
            while (isAlive()) {
                try {
                    join();
                } catch (InterruptedException e) {
                    interrupted = true; // the thread stops on its own, and its counters are safe to read only afterward
                }
            }
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
