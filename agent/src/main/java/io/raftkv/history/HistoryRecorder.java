package io.raftkv.history;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.history.HistoryEvent;
import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistoryResponse;
import io.raftkv.api.history.HistorySample;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link HistoryFile} of a running agent. Safe for any thread: a thread of its own does all the work, so a disk that
 * hangs or fails holds up nobody.
 */
public final class HistoryRecorder {
    private static final Logger log = LoggerFactory.getLogger(HistoryRecorder.class);

    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final String BOOT = "boot";
    private static final Set<String> BEGINS_OR_ENDS = Set.of(
            HistoryEvent.STARTED,
            HistoryEvent.STOPPED,
            HistoryEvent.FAILED,
            HistoryEvent.VANISHED,
            HistoryEvent.NOT_STARTED);
    private static final int TASKS_MAX = 256;
    private static final long LOOK_MILLIS = 1_000;
    /** How long the end of the process waits for its last record. */
    private static final Duration LAST_RECORD_MAX = Duration.ofMillis(700);
    /** The same for a process that must not go on. */
    private static final Duration FAILURE_RECORD_MAX = Duration.ofMillis(200);

    private final Path dataDirectory;
    private final Optional<Path> cacheDirectory;
    private final BlockingQueue<Runnable> tasks = new ArrayBlockingQueue<>(TASKS_MAX);
    private volatile Thread thread;

    // From here on, only for that thread.
    private HistoryFile past;
    private IOException unopened;
    private MetricsSampler readings;
    private EventDetector conditions;
    private SampleRollup minutes;
    private boolean complained;
    private boolean ended;

    @FunctionalInterface
    private interface Task {
        void run() throws IOException;
    }

    /**
     * @param cacheDirectory of the service. The past lies there if there is one, because a restore moves the data directory
     *     away
     */
    public HistoryRecorder(Path dataDirectory, Optional<Path> cacheDirectory) {
        this.dataDirectory = dataDirectory;
        this.cacheDirectory = cacheDirectory;
    }

    /** @param details names and values in turn. It waits in memory until the agent has started */
    public void happened(String code, Object... details) {
        HistoryEvent event = HistoryEvent.of(Instant.now(), code, details);
        later(() -> past.add(event));
    }

    /**
     * The agent serves. Before that, nothing is written into the data directory: a file in an empty one would make it look
     * used.
     *
     * @param since when its node began to take part
     */
    public void started(Instant since, MetricsSampler source, String version, long epoch) {
        Instant now = Instant.now();
        long nanos = System.nanoTime();
        begin(() -> {
            List<HistoryEvent> earlier = open();
            past.add(HistoryEvent.of(
                    since,
                    HistoryEvent.STARTED,
                    "version",
                    version,
                    "epoch",
                    epoch,
                    BOOT,
                    bootId(),
                    HistoryFile.DATA_DIRECTORY,
                    dataDirectory.toAbsolutePath().normalize()));
            minutes = new SampleRollup(past, now, MetricsReading.atStart(nanos));
            conditions = new EventDetector(earlier);
            readings = source;
        });
    }

    /** The agent cannot start. Its data directory stays as it is, so only a service remembers that. */
    public void notStarted(AgentExitCode exitCode, String reason) {
        if (cacheDirectory.isPresent()) {
            HistoryEvent event = HistoryEvent.of(
                    Instant.now(), HistoryEvent.NOT_STARTED, "exit_code", exitCode.value(), "reason", reason);
            begin(() -> {
                tasks.clear();
                Optional<HistoryEvent> last =
                        lastOfLife(open()).filter(other -> other.code().equals(event.code()));
                if (last.filter(other -> reason.startsWith(other.details().getOrDefault("reason", "")))
                        .isEmpty()) {
                    past.add(event);
                }
                ended = true;
            });
            awaitEnd(LAST_RECORD_MAX);
        }
    }

    /** The agent was told to stop, and has answered its last request. */
    public void stopped(String reason) {
        end(HistoryEvent.of(Instant.now(), HistoryEvent.STOPPED, "reason", reason), LAST_RECORD_MAX);
    }

    /** The agent ends by itself, now. */
    public void failed(AgentExitCode exitCode, String reason) {
        if (thread == null) {
            notStarted(exitCode, reason);
        } else {
            end(
                    HistoryEvent.of(
                            Instant.now(), HistoryEvent.FAILED, "exit_code", exitCode.value(), "reason", reason),
                    FAILURE_RECORD_MAX);
        }
    }

    /**
     * As {@link HistoryFile#tell}, up to this moment.
     *
     * @return fails with an {@link IOException} if there is no history; empty if too much is waiting
     */
    public Optional<CompletableFuture<HistoryResponse>> tell(HistoryResolution step, Instant since, Instant until) {
        CompletableFuture<HistoryResponse> answer = new CompletableFuture<>();
        // Half of the queue stays free for events.
        boolean taken = tasks.size() < TASKS_MAX / 2
                && tasks.offer(() -> {
                    try {
                        if (past == null) {
                            throw unopened;
                        }
                        if (since.isBefore(until)) {
                            attempt(this::look);
                            attempt(this::writeMinute);
                        }
                        answer.complete(past.tell(step, since, until, Instant.now()));
                    } catch (IOException | RuntimeException e) {
                        answer.completeExceptionally(e);
                    }
                });
        return taken ? Optional.of(answer) : Optional.empty();
    }

    private void end(HistoryEvent last, Duration patience) {
        later(() -> {
            ended = true;
            past.add(last);
            writeMinute();
        });
        awaitEnd(patience);
    }

    private void awaitEnd(Duration patience) {
        try {
            if (thread != null) {
                thread.join(patience.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void begin(Task first) {
        if (thread == null) {
            thread = DaemonThreads.start("raftkv-history", () -> work(first));
        }
    }

    private void later(Task task) {
        tasks.offer(() -> {
            if (past != null) {
                attempt(task);
            }
        });
    }

    private void work(Task first) {
        attempt(first);
        try {
            while (!ended) {
                // To the turn of the second, which is also that of the minute.
                Runnable task =
                        tasks.poll(LOOK_MILLIS - System.currentTimeMillis() % LOOK_MILLIS, TimeUnit.MILLISECONDS);
                if (task != null) {
                    task.run();
                } else {
                    attempt(this::look);
                }
            }
            past.close();
        } catch (InterruptedException | IOException e) {
            log.debug("history recording stopped", e);
        }
    }

    private void look() throws IOException {
        if (readings != null) {
            for (HistoryEvent event : readings.show(conditions, Instant.now())) {
                past.add(event);
            }
            if (minutes.isOver(Instant.now())) {
                writeMinute();
            }
        }
    }

    private void writeMinute() throws IOException {
        if (readings != null) {
            minutes.write(Instant.now(), readings.take(System.nanoTime()));
        }
    }

    /** @return the events so far. If the last process has left no word of its end, that is added now */
    private List<HistoryEvent> open() throws IOException {
        try {
            past = HistoryFile.toWrite(directory());
        } catch (IOException e) {
            unopened = e;
            throw e;
        }
        List<HistoryEvent> earlier = past.events();
        Optional<HistoryEvent> start =
                lastOfLife(earlier).filter(event -> event.code().equals(HistoryEvent.STARTED));
        if (start.isPresent()) {
            boolean rebooted = !bootId().equals(start.get().details().get(BOOT));
            past.add(HistoryEvent.of(lastSignOfLife(start.get().time()), HistoryEvent.VANISHED, "rebooted", rebooted));
        }
        return earlier;
    }

    private Instant lastSignOfLife(Instant start) throws IOException {
        Instant now = Instant.now();
        HistoryResponse life = past.tell(HistoryResolution.MINUTE, start, now, now);
        Instant last = life.events().stream().map(HistoryEvent::time).reduce(start, (earlier, later) -> later);
        for (HistorySample sample : life.samples()) {
            Instant alive = sample.time().plusSeconds(sample.get(HistoryMetric.SECONDS));
            last = alive.isAfter(last) ? alive : last;
        }
        return last.plusMillis(1);
    }

    private static Optional<HistoryEvent> lastOfLife(List<HistoryEvent> events) {
        return events.stream()
                .filter(event -> BEGINS_OR_ENDS.contains(event.code()))
                .reduce((earlier, later) -> later);
    }

    private Path directory() {
        return cacheDirectory.orElse(dataDirectory);
    }

    /** Another one after each start of the machine. */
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
            if (!complained) {
                complained = true;
                log.warn(
                        "history cannot be written, the node continues without it error=\"{}\" remedy=\"{}\"",
                        e.toString(),
                        "free disk space, or make the agent's user the owner of "
                                + directory().resolve(HistoryFile.FILE_NAME) + " and restart the node");
            }
        }
    }
}
