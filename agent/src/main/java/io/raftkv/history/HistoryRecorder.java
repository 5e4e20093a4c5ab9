package io.raftkv.history;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.history.HistoryEvent;
import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistoryResponse;
import io.raftkv.api.history.HistorySample;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.event.EventLog;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records a running agent's metrics and events in its {@link HistoryFile}, and passes the events to the {@link
 * EventLog}. Thread-safe: a dedicated thread does all the
 * work, so a hung or failing disk never blocks a caller.
 */
public final class HistoryRecorder {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryRecorder.class);

    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final String ATTEMPT_FILE = "starting";
    private static final String BOOT = "boot";
    private static final String MEMBER_KEY = "member_key";
    private static final Set<String> LIFECYCLE_EVENTS = Set.of(
            HistoryEvent.STARTED,
            HistoryEvent.STOPPED,
            HistoryEvent.FAILED,
            HistoryEvent.VANISHED,
            HistoryEvent.NOT_STARTED);
    private static final int TASKS_MAX = 256;
    private static final long POLL_INTERVAL_MILLIS = 1_000;
    /** Maximum time that shutdown waits for the final record to be written. */
    private static final Duration FINAL_RECORD_TIMEOUT = Duration.ofMillis(700);
    /** Maximum time that a fatal exit waits for the final record to be written. */
    private static final Duration FAILURE_RECORD_TIMEOUT = Duration.ofMillis(200);

    private final Path dataDirectory;
    private final Optional<Path> cacheDirectory;
    private final BlockingQueue<Runnable> tasks = new ArrayBlockingQueue<>(TASKS_MAX);
    private volatile Thread thread;

    // The remaining fields are confined to the recorder thread.
    private HistoryFile historyFile;
    private IOException openFailure;
    private MetricsSampler metricsSampler;
    private EventPoller eventPoller;
    private EventLog eventLog;
    private SampleAggregator sampleRollup;
    private boolean warned;
    private boolean ended;

    @FunctionalInterface
    private interface Task {
        void run() throws IOException;
    }

    /**
     * Creates a recorder.
     *
     * @param cacheDirectory the service's cache directory. If present, it holds the history file, because a restore
     *     moves the data directory away
     */
    public HistoryRecorder(Path dataDirectory, Optional<Path> cacheDirectory) {
        this.dataDirectory = dataDirectory;
        this.cacheDirectory = cacheDirectory;
    }

    /**
     * Records an event. Events are queued in memory until the agent has started.
     *
     * @param details alternating names and values
     */
    public void recordEvent(String code, Object... details) {
        HistoryEvent event = HistoryEvent.of(Instant.now(), code, details);
        later(() -> add(event));
    }

    /**
     * Marks a service's start as unfinished until its outcome is recorded. A marker that is still there belongs to a process
     * that could record nothing, for example because it ran out of memory.
     */
    public void recordAttempt() {
        cacheDirectory.map(directory -> directory.resolve(ATTEMPT_FILE)).ifPresent(marker -> {
            try {
                if (Files.exists(marker)) {
                    new HistoryRecorder(dataDirectory, cacheDirectory)
                            .recordStartFailure(
                                    Files.getLastModifiedTime(marker).toInstant(),
                                    "reason",
                                    "it exited before it could record the reason");
                }
                Files.writeString(marker, "");
            } catch (IOException e) {
                LOG.debug("the start cannot be marked", e);
            }
        });
    }

    /** Removes the marker of {@link #recordAttempt}. */
    public void endAttempt() {
        cacheDirectory.ifPresent(
                directory -> directory.resolve(ATTEMPT_FILE).toFile().delete());
    }

    /**
     * Starts recording once the agent is serving. Nothing is written earlier, because a file would make an empty data
     * directory look used.
     *
     * @param since the time at which the node began to participate in the cluster
     */
    public void recordStart(
            Instant since, NodeIdentity self, MetricsSampler source, ProblemSampler problems, EventLog replicated) {
        Instant now = Instant.now();
        long nanos = System.nanoTime();
        startThread(() -> {
            eventLog = replicated;
            List<HistoryEvent> earlier = open();
            eventLog.resubmit(eventsOf(self, earlier));
            add(HistoryEvent.of(
                    since,
                    HistoryEvent.STARTED,
                    "version",
                    self.version(),
                    "epoch",
                    self.epoch(),
                    MEMBER_KEY,
                    memberKey(self),
                    BOOT,
                    bootId(),
                    HistoryFile.DATA_DIRECTORY,
                    dataDirectory.toAbsolutePath().normalize()));
            sampleRollup = new SampleAggregator(historyFile, now, MetricsReading.atStart(nanos));
            eventPoller = new EventPoller(source, problems, earlier);
            metricsSampler = source;
        });
    }

    /**
     * Records that the agent failed to start. The data directory must stay unchanged, so this is recorded only for a
     * service with a cache directory.
     */
    public void recordStartFailure(AgentExitCode exitCode, String reason) {
        endAttempt();
        recordStartFailure(Instant.now(), "exit_code", exitCode.value(), "reason", reason);
    }

    private void recordStartFailure(Instant time, Object... details) {
        if (cacheDirectory.isPresent()) {
            HistoryEvent event = HistoryEvent.of(time, HistoryEvent.NOT_STARTED, details);
            String reason = event.details().get("reason");
            startThread(() -> {
                tasks.clear();
                Optional<HistoryEvent> last =
                        lastLifecycleEvent(open()).filter(other -> other.code().equals(event.code()));
                if (last.filter(other -> reason.startsWith(other.details().getOrDefault("reason", "")))
                        .isEmpty()) {
                    historyFile.add(event);
                }
                ended = true;
            });
            awaitEnd(FINAL_RECORD_TIMEOUT);
        }
    }

    /**
     * Records a requested shutdown, after the agent has served its last request.
     *
     * @param operation the operation that holds the lease
     */
    public void recordStop(String reason, Optional<String> operation) {
        Map<String, String> details = new HashMap<>(Map.of("reason", reason));
        operation.ifPresent(description -> details.put("operation", description));
        end(new HistoryEvent(System.currentTimeMillis(), HistoryEvent.STOPPED, details), FINAL_RECORD_TIMEOUT);
    }

    /** Records that the agent is about to exit because of a failure. */
    public void recordFailure(AgentExitCode exitCode, String reason) {
        if (thread == null) {
            recordStartFailure(exitCode, reason);
        } else {
            end(
                    HistoryEvent.of(
                            Instant.now(), HistoryEvent.FAILED, "exit_code", exitCode.value(), "reason", reason),
                    FAILURE_RECORD_TIMEOUT);
        }
    }

    /**
     * Brings the history up to date and queries it with {@link HistoryFile#query}.
     *
     * @return a future that fails with an {@link IOException} if there is no history, or empty if too many tasks are
     *     queued
     */
    public Optional<CompletableFuture<HistoryResponse>> query(
            HistoryResolution historyResolution, Instant since, Instant until) {
        CompletableFuture<HistoryResponse> response = new CompletableFuture<>();
        // Reserve half of the queue for events.
        boolean accepted = tasks.size() < TASKS_MAX / 2
                && tasks.offer(() -> {
                    try {
                        if (historyFile == null) {
                            throw openFailure;
                        }
                        if (since.isBefore(until)) {
                            attempt(this::poll);
                            attempt(this::writeMinute);
                        }
                        response.complete(historyFile.query(historyResolution, since, until, Instant.now()));
                    } catch (IOException | RuntimeException e) {
                        response.completeExceptionally(e);
                    }
                });
        return accepted ? Optional.of(response) : Optional.empty();
    }

    private void end(HistoryEvent last, Duration timeout) {
        later(() -> {
            ended = true;
            add(last);
            if (eventPoller != null) {
                for (HistoryEvent event : eventPoller.finish()) {
                    add(event);
                }
            }
            writeMinute();
        });
        awaitEnd(timeout);
    }

    private void awaitEnd(Duration timeout) {
        try {
            if (thread != null) {
                thread.join(timeout.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void startThread(Task first) {
        if (thread == null) {
            thread = DaemonThreads.start("raftkv-history", () -> runLoop(first));
        }
    }

    private void later(Task task) {
        tasks.offer(() -> {
            if (historyFile != null) {
                attempt(task);
            }
        });
    }

    private void runLoop(Task first) {
        attempt(first);
        try {
            while (!ended) {
                // Wake on each second boundary, and therefore on each minute boundary.
                Runnable task = tasks.poll(
                        POLL_INTERVAL_MILLIS - System.currentTimeMillis() % POLL_INTERVAL_MILLIS,
                        TimeUnit.MILLISECONDS);
                if (task != null) {
                    task.run();
                } else {
                    attempt(this::poll);
                }
            }
            historyFile.close();
        } catch (InterruptedException | IOException e) {
            LOG.debug("history recording stopped", e);
        }
    }

    private void poll() throws IOException {
        if (metricsSampler != null) {
            for (HistoryEvent event : eventPoller.poll(Instant.now())) {
                add(event);
            }
            if (sampleRollup.isMinuteOver(Instant.now())) {
                writeMinute();
            }
        }
    }

    /** Queues the event for replication before writing it, because the event may be about this disk. */
    private void add(HistoryEvent event) throws IOException {
        HistoryEvent stored = historyFile.asStored(event);
        eventLog.record(stored);
        historyFile.add(stored);
    }

    /** Returns the events since the node first started as this member. The host may have been in another cluster before. */
    private static List<HistoryEvent> eventsOf(NodeIdentity self, List<HistoryEvent> all) {
        int first = all.size();
        for (int i = all.size() - 1; i >= 0; i--) {
            if (all.get(i).code().equals(HistoryEvent.STARTED)) {
                if (!memberKey(self).equals(all.get(i).details().get(MEMBER_KEY))) {
                    break;
                }
                first = i;
            }
        }
        return all.subList(first, all.size());
    }

    private static String memberKey(NodeIdentity self) {
        return HistoryEvent.memberKey(self.clusterId().toString(), self.nodeId());
    }

    private void writeMinute() throws IOException {
        if (metricsSampler != null) {
            sampleRollup.write(Instant.now(), metricsSampler.sample(System.nanoTime()));
        }
    }

    /**
     * Opens the history file and returns the existing events. Adds an event for the previous process if it exited
     * without recording one.
     */
    private List<HistoryEvent> open() throws IOException {
        try {
            historyFile = HistoryFile.openForWriting(directory());
        } catch (IOException e) {
            openFailure = e;
            throw e;
        }
        List<HistoryEvent> earlier = historyFile.events();
        Optional<HistoryEvent> start =
                lastLifecycleEvent(earlier).filter(event -> event.code().equals(HistoryEvent.STARTED));
        if (start.isPresent()) {
            boolean rebooted = !bootId().equals(start.get().details().get(BOOT));
            historyFile.add(
                    HistoryEvent.of(lastActivityTime(start.get().time()), HistoryEvent.VANISHED, "rebooted", rebooted));
            return historyFile.events();
        }
        return earlier;
    }

    private Instant lastActivityTime(Instant start) throws IOException {
        Instant now = Instant.now();
        HistoryResponse history = historyFile.query(HistoryResolution.MINUTE, start, now, now);
        Instant last = history.events().stream().map(HistoryEvent::time).reduce(start, (earlier, later) -> later);
        for (HistorySample sample : history.samples()) {
            Instant alive = sample.time().plusSeconds(sample.get(HistoryMetric.SECONDS));
            last = alive.isAfter(last) ? alive : last;
        }
        return last.plusMillis(1);
    }

    private static Optional<HistoryEvent> lastLifecycleEvent(List<HistoryEvent> events) {
        return events.stream()
                .filter(event -> LIFECYCLE_EVENTS.contains(event.code()))
                .reduce((earlier, later) -> later);
    }

    private Path directory() {
        return cacheDirectory.orElse(dataDirectory);
    }

    /** Returns a prefix of the kernel's boot ID, which changes with each reboot. */
    private static String bootId() {
        try {
            return Files.readAllLines(BOOT_ID).get(0).substring(0, 8);
        } catch (IOException | IndexOutOfBoundsException hidden) {
            return "";
        }
    }

    private void attempt(Task task) {
        try {
            task.run();
        } catch (IOException | RuntimeException e) {
            if (!warned) {
                warned = true;
                LOG.warn(
                        "history cannot be written, the node continues without it error=\"{}\" remedy=\"{}\"",
                        e.toString(),
                        "free disk space, or make the agent's user the owner of "
                                + directory().resolve(HistoryFile.FILE_NAME) + " and restart the node");
            }
        }
    }
}
