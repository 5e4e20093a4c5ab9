package io.raftkv.offline;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import io.raftkv.api.history.HistoryEvent;
import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistoryResponse;
import io.raftkv.api.history.HistorySample;
import io.raftkv.history.HistoryFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkv-agent offline metrics}, which shows a node's metrics and event history. */
@Command(
        name = "metrics",
        description = "Show a node's metrics and event history.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  raftkv-agent offline metrics /var/lib/raftkv",
            "  raftkv-agent offline metrics --step hour --since 2026-01-09T00:00:00Z /var/lib/raftkv"
        })
class OfflineMetricsCommand extends OfflineSubcommand {
    private static final Duration DEFAULT_RANGE = Duration.ofHours(1);
    private static final List<HistoryMetric> COLUMNS = List.of(
            HistoryMetric.GETS,
            HistoryMetric.PUTS,
            HistoryMetric.DELETES,
            HistoryMetric.REFUSALS,
            HistoryMetric.ERRORS,
            HistoryMetric.PUT_P99_MICROS,
            HistoryMetric.KEYS,
            HistoryMetric.FREE_BYTES);

    @Option(
            names = "--step",
            paramLabel = "STEP",
            defaultValue = "minute",
            description = "Sample interval: minute (default) or hour.")
    private HistoryResolution step;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Start time, such as 2026-01-02T03:04:05Z (default: one hour before the node's last record).")
    private String since;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description = "End time, in the same format as --since (default: no limit).")
    private String until;

    @Option(
            names = "--cache-dir",
            paramLabel = "DIR",
            defaultValue = "/var/cache/raftkv",
            description = "Directory in which the service stores the node history (default: ${DEFAULT-VALUE})."
                    + " If the data directory has a newer history, that history is used instead.")
    private Path cacheDirectory;

    @Parameters(paramLabel = "DATA_DIR", description = "Data directory of the node.")
    private Path directory;

    @Override
    AgentExitCode run() throws IOException {
        Path historyDirectory = historyDirectory();
        Instant written = Files.getLastModifiedTime(file(historyDirectory)).toInstant();
        Instant from = parseTime("--since", since, written.minus(DEFAULT_RANGE));
        try (HistoryFile historyFile = HistoryFile.openForReading(historyDirectory)) {
            HistoryResponse history =
                    historyFile.query(step, from, parseTime("--until", until, Instant.MAX), Instant.now());
            print("NodeHistory", history, lines(history));
            return AgentExitCode.OK;
        }
    }

    /** Returns the directory with the newest history, since the node may have run both as a service and manually. */
    private Path historyDirectory() throws IOException {
        boolean inData = !Files.notExists(file(directory));
        if (!Files.notExists(file(cacheDirectory))
                && (!inData
                        || file(cacheDirectory).toFile().lastModified()
                                > file(directory).toFile().lastModified())
                && isService()) {
            return cacheDirectory;
        }
        if (inData) {
            return directory;
        }
        throw new OfflineException(
                AgentExitCode.NOT_FOUND,
                "no node history found in " + directory + " or in " + cacheDirectory,
                "if the service uses a different CacheDirectory=," + " specify it with --cache-dir");
    }

    /**
     * Returns whether the data directory belongs to this host's service rather than to another node, such as a
     * playground node.
     */
    private boolean isService() throws IOException {
        Path requested = directory.toAbsolutePath().normalize();
        try (HistoryFile historyFile = HistoryFile.openForReading(cacheDirectory)) {
            Path serviceDataDir = historyFile.dataDirectory().orElse(requested);
            return serviceDataDir.equals(requested)
                    || (Files.exists(serviceDataDir)
                            && Files.exists(requested)
                            && Files.isSameFile(serviceDataDir, requested));
        }
    }

    private static Path file(Path historyDirectory) {
        return historyDirectory.resolve(HistoryFile.FILE_NAME);
    }

    private static Instant parseTime(String option, String text, Instant defaultValue) throws OfflineException {
        try {
            return text == null ? defaultValue : Instant.parse(text.strip());
        } catch (DateTimeParseException e) {
            throw new OfflineException(
                    AgentExitCode.USAGE, option + " is not a time: " + text, option + " 2026-01-02T03:04:05Z");
        }
    }

    private static TextOutputBuilder lines(HistoryResponse history) {
        List<String> headings = Stream.concat(
                        Stream.of("time"), COLUMNS.stream().map(HistoryMetric::toString))
                .map(name -> name.toUpperCase(Locale.ROOT))
                .toList();
        return new TextOutputBuilder()
                .field("since", history.oldestMillis() == null ? null : TextOutputBuilder.time(history.oldestMillis()))
                .field("corrupt", history.damaged() == 0 ? null : history.damaged() + " records skipped")
                .table(
                        headings,
                        history.samples().stream()
                                .map(OfflineMetricsCommand::row)
                                .toList())
                .table(
                        List.of("TIME", "EVENT", "DETAILS"),
                        history.events().stream()
                                .map(OfflineMetricsCommand::row)
                                .toList());
    }

    private static List<String> row(HistorySample sample) {
        return Stream.concat(Stream.of(sample.time()), COLUMNS.stream().map(sample::get))
                .map(Object::toString)
                .toList();
    }

    private static List<String> row(HistoryEvent event) {
        String details = new TreeMap<>(event.details())
                .entrySet().stream().map(Object::toString).collect(Collectors.joining(" "));
        return List.of(event.time().toString(), event.code(), details);
    }

    /** Keeps the name that raftkvctl 1.6.0 calls. */
    @Command(name = "past", hidden = true)
    static final class LegacyAlias extends OfflineMetricsCommand {}
}
