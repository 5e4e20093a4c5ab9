package io.raftkv.node;

import io.raftkv.node.cluster.NotServingReason;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.node.member.EpochInitializer;
import io.raftkv.util.DaemonThreads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What every node does regularly, whether or not it leads. One thread. */
final class MaintenanceTasks implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(MaintenanceTasks.class);
    private static final Duration START_LOOK = Duration.ofMillis(20);
    private static final Duration LOOK = Duration.ofSeconds(1);

    private final ServingGate gate;
    private final EpochInitializer epoch;
    private final ReplayTimer replay;
    private final SnapshotScrubber scrub;
    private final List<Runnable> looks;
    private final Consumer<Throwable> fatal;
    private final ScheduledExecutorService thread;

    /** @param looks each is called about once a second, in this order */
    MaintenanceTasks(
            ServingGate gate,
            EpochInitializer epoch,
            ReplayTimer replay,
            SnapshotScrubber scrub,
            List<Runnable> looks,
            Consumer<Throwable> fatal) {
        this.gate = gate;
        this.epoch = epoch;
        this.replay = replay;
        this.scrub = scrub;
        this.looks = List.copyOf(looks);
        this.fatal = fatal;
        this.thread = Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("raftkv-upkeep"));
    }

    void start() {
        openWhenReady();
        watchReplay();
        thread.scheduleWithFixedDelay(this::look, LOOK.toMillis(), LOOK.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** State from an earlier epoch must not be served, because its revisions could match again. */
    private void openWhenReady() {
        if (epoch.isOpen()) {
            gate.open(NotServingReason.STARTING);
            if (gate.refusal().isEmpty()) {
                log.info("node is serving");
            }
        } else if (!thread.isShutdown()) {
            thread.schedule(this::openWhenReady, START_LOOK.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void watchReplay() {
        if (!replay.hasEnded() && !thread.isShutdown()) {
            thread.schedule(this::watchReplay, START_LOOK.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void look() {
        try {
            looks.forEach(Runnable::run);
        } catch (RuntimeException e) {
            log.warn("periodic maintenance failed, will retry error={}", e.toString());
        } catch (Error broken) {
            fatal.accept(broken);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
        scrub.close();
    }
}
