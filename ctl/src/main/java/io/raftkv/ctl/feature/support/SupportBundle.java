package io.raftkv.ctl.feature.support;

import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.cli.CtlVersion;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** All parts that were collected, and what is said about them: in the first file, and in the terminal. */
record SupportBundle(String context, Instant made, Instant since, List<CollectedPart> parts) {
    private static final int INDENT = "MISSING  ".length();

    private static final List<String> LEFT_OUT = List.of(
            "keys, values, prefixes and lock names",
            "secrets, tokens and their permissions, certificates and private keys",
            "environment variables, the context file, and this user's activity in other contexts",
            "command and request arguments, which are replaced with *** unless they are known to be safe",
            "titles, parameters and error messages of operations");

    private static final String STILL_NAMED = "host names, addresses, paths, user names and token names";

    private static final String GUIDE = """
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

    /** @param node {@code null} for what belongs to none */
    private record MissingFiles(String node, List<String> files, String reason) {
        String words() {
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
        return gaps().isEmpty();
    }

    /** By their paths, in the order of the archive. */
    Map<String, String> files() {
        Map<String, String> files = new LinkedHashMap<>(Map.of("README.txt", readme()));
        parts.stream()
                .filter(CollectedPart::hasFile)
                .forEach(each -> files.put(each.part().path(), each.text()));
        return files;
    }

    /** What is missing of one node for one reason is one gap. */
    private List<MissingFiles> gaps() {
        Map<Cause, List<String>> files = new LinkedHashMap<>();
        for (CollectedPart each : parts) {
            each.problem()
                    .ifPresent(
                            why -> files.computeIfAbsent(new Cause(each.part().node(), why), cause -> new ArrayList<>())
                                    .add((each.hasFile() ? "the end of " : "")
                                            + each.part().name()));
        }
        return files.entrySet().stream()
                .map(gap -> new MissingFiles(
                        gap.getKey().node(), gap.getValue(), gap.getKey().reason()))
                .toList();
    }

    private List<String> shortened() {
        return paths(parts.stream().filter(CollectedPart::shortened).toList());
    }

    private List<String> present() {
        return paths(parts.stream().filter(CollectedPart::hasFile).toList());
    }

    private static List<String> paths(List<CollectedPart> some) {
        return some.stream().map(each -> each.part().path()).toList();
    }

    private String readme() {
        return "RaftKV support bundle for " + context + "\nCreated at " + made + " with version "
                + CtlVersion.text() + " of raftkvctl, on Java " + Runtime.version()
                + ".\nLogs, audit logs and per-minute metrics start at " + since + ".\n"
                + section("Missing", gaps().stream().map(MissingFiles::words).toList())
                + section("Truncated to the newest lines", shortened()) + section("Excluded", LEFT_OUT)
                + section("Not redacted", List.of(STILL_NAMED))
                + section("File descriptions", GUIDE.lines().toList()) + section("Files", present());
    }

    private static String section(String heading, List<String> lines) {
        return (lines.isEmpty() ? List.of("nothing") : lines)
                .stream()
                        .map(line -> "  " + Cell.of(line).text() + "\n")
                        .collect(Collectors.joining("", "\n" + heading + "\n", ""));
    }

    CommandReport report(Path file, long sizeBytes) {
        CommandReport report = CommandReport.of(
                        "SupportBundle",
                        new Summary(file.toString(), sizeBytes, present(), gaps(), shortened(), LEFT_OUT))
                .name(file.toString())
                .line(
                        Cell.of(file, TextStyle.STRONG),
                        "  " + HumanSize.of(sizeBytes),
                        "  " + present().size() + " of " + parts.size() + " parts");
        gaps().forEach(gap -> report.sentence(INDENT, Cell.of("MISSING  ", TextStyle.WARNING), gap.words()));
        if (!shortened().isEmpty()) {
            report.sentence(INDENT, "NOTE     truncated to the newest lines: " + String.join(", ", shortened()));
        }
        return report.sentence(0, "Excluded: keys, values, prefixes, lock names and secrets.")
                .sentence(0, "Not redacted: " + STILL_NAMED + ". See README.txt in the archive for details.");
    }
}
