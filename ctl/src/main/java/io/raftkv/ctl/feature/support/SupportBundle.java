package io.raftkv.ctl.feature.support;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.cli.CtlVersion;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The collected parts of a support bundle. Also summarizes them for the bundle's README and for the terminal. */
record SupportBundle(String context, Instant made, Instant since, List<CollectedPart> parts) {
    private static final int INDENT = "MISSING  ".length();

    private static final int LONGER_TIMEOUT_FACTOR = 3;
    private static final List<String> EXCLUDED = List.of(
            "keys, values, prefixes and lock names",
            "secrets, tokens and their permissions, certificates and private keys",
            "environment variables, the context file, and this user's activity in other contexts",
            "command and request arguments, which are replaced with *** unless they are known to be safe",
            "titles, parameters and error messages of operations");

    private static final String NOT_REDACTED = "host names, addresses, paths, user names and token names";

    private static final String FILE_DESCRIPTIONS = """
            status.txt, doctor.txt    output of the status and doctor commands
            commands.jsonl            this user's audit log
            operations.jsonl          this user's operations, step by step
            For each node:
            version, health, stats    API responses at collection time (also metrics.txt and threads.txt)
            config.json               active settings, or the settings for the next start if the node is down
            audit.jsonl               audit log
            events.jsonl, hours.csv   all recorded events and hourly metrics
            minutes.csv               per-minute metrics
            service.json, agent.log   service status and log
            """;

    /**
     * Files that are missing for the same reason.
     *
     * @param node the node ID, or {@code null} for files that belong to no node
     */
    private record MissingFiles(String node, List<String> files, String reason) {
        String describe() {
            return (node == null ? "" : node + ": ") + String.join(", ", files) + ": " + reason;
        }
    }

    private record Cause(String node, String reason) {}

    private record Summary(
            String file,
            long sizeBytes,
            List<String> files,
            List<MissingFiles> missing,
            List<String> shortened,
            List<String> leftOut) {}

    boolean isComplete() {
        return missingFiles().isEmpty();
    }

    /** Returns the files' contents by path, in archive order. */
    Map<String, String> files() {
        Map<String, String> files = new LinkedHashMap<>(Map.of("README.txt", readme()));
        parts.stream()
                .filter(CollectedPart::hasFile)
                .forEach(each -> files.put(each.part().path(), each.text()));
        return files;
    }

    /** Groups the missing files by node and reason. */
    private List<MissingFiles> missingFiles() {
        Map<Cause, List<String>> files = new LinkedHashMap<>();
        for (CollectedPart each : parts) {
            each.problem()
                    .ifPresent(reason -> files.computeIfAbsent(
                                    new Cause(each.part().node(), reason), cause -> new ArrayList<>())
                            .add((each.hasFile() ? "the end of " : "")
                                    + each.part().name()));
        }
        return files.entrySet().stream()
                .map(gap -> new MissingFiles(
                        gap.getKey().node(), gap.getValue(), gap.getKey().reason()))
                .toList();
    }

    private List<String> truncatedPaths() {
        return paths(parts.stream().filter(CollectedPart::shortened).toList());
    }

    private List<String> includedPaths() {
        return paths(parts.stream().filter(CollectedPart::hasFile).toList());
    }

    private static List<String> paths(List<CollectedPart> selected) {
        return selected.stream().map(each -> each.part().path()).toList();
    }

    private String readme() {
        return "RaftKV support bundle for " + context + "\nCreated at " + made + " with version "
                + CtlVersion.text() + " of raftkvctl, on Java " + Runtime.version()
                + ".\nLogs, audit logs and per-minute metrics start at " + since + ".\n"
                + section(
                        "Missing",
                        missingFiles().stream().map(MissingFiles::describe).toList())
                + section("Truncated to the newest lines", truncatedPaths()) + section("Excluded", EXCLUDED)
                + section("Not redacted", List.of(NOT_REDACTED))
                + section("File descriptions", FILE_DESCRIPTIONS.lines().toList()) + section("Files", includedPaths());
    }

    private static String section(String heading, List<String> lines) {
        return (lines.isEmpty() ? List.of("nothing") : lines)
                .stream()
                        .map(line -> "  " + Cell.of(line).text() + "\n")
                        .collect(Collectors.joining("", "\n" + heading + "\n", ""));
    }

    CommandReport report(Path file, long sizeBytes, Duration deadline) {
        CommandReport report = CommandReport.of(
                        "SupportBundle",
                        new Summary(
                                file.toString(),
                                sizeBytes,
                                includedPaths(),
                                missingFiles(),
                                truncatedPaths(),
                                EXCLUDED))
                .name(file.toString())
                .line(
                        Cell.of(file, TextStyle.STRONG),
                        "  " + HumanSize.format(sizeBytes),
                        "  " + includedPaths().size() + " of " + parts.size() + " parts");
        missingFiles()
                .forEach(missingFiles ->
                        report.wrappedLine(INDENT, Cell.of("MISSING  ", TextStyle.WARNING), missingFiles.describe()));
        if (parts.stream().anyMatch(CollectedPart::timedOut)) {
            report.wrappedLine(
                    INDENT,
                    command(
                            "NOTE     some parts timed out; to wait longer, repeat the command with --timeout %sm",
                            LONGER_TIMEOUT_FACTOR * Math.max(1, deadline.toMinutes())));
        }
        if (!truncatedPaths().isEmpty()) {
            report.wrappedLine(
                    INDENT, "NOTE     truncated to the newest lines: " + String.join(", ", truncatedPaths()));
        }
        return report.wrappedLine(0, "Excluded: keys, values, prefixes, lock names and secrets.")
                .wrappedLine(0, "Not redacted: " + NOT_REDACTED + ". See README.txt in the archive for details.");
    }
}
