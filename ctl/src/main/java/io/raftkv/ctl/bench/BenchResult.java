package io.raftkv.ctl.bench;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.output.HumanSize;
import io.raftkv.ctl.output.Report;
import io.raftkv.ctl.output.Report.Table;
import io.raftkv.ctl.output.Report.Table.Column;
import io.raftkv.disk.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * What one benchmark measured. Times are in microseconds.
 *
 * @param leader that had the load
 * @param parts in the order in which they ran
 */
record BenchResult(
        String context,
        String time,
        String version,
        String leader,
        Settings settings,
        List<Part> parts,
        List<Node> nodes) {
    static final String KIND = "Benchmark";

    BenchResult {
        parts = List.copyOf(parts);
        nodes = List.copyOf(nodes);
    }

    /** @param partSeconds how long each part takes */
    record Settings(double partSeconds, int valueBytes, List<Integer> clients) {
        Settings {
            clients = List.copyOf(clients);
        }
    }

    /** @param operation {@code put} or {@code get} */
    record Part(
            String operation,
            int clients,
            double operationsPerSecond,
            long medianMicros,
            long p99Micros,
            long longestMicros,
            long failed) {}

    /**
     * @param forceMicros to force one write to its disk, on average; {@code null} if it forced none
     * @param roundTripMicros of a request from here, the median
     */
    record Node(String id, Long forceMicros, Long roundTripMicros) {}

    /** @throws CtlException if the file is not what {@code raftkvctl bench run -o json} prints */
    static BenchResult read(Path file) throws IOException {
        String remedy = "raftkvctl bench run -o json > " + file;
        try {
            JsonNode document = Json.mapper().readTree(TextFile.read(file));
            if (!KIND.equals(document.path("kind").asText())) {
                throw new CtlException(ExitCode.USAGE, file + " is not a benchmark result", remedy);
            }
            return Json.mapper().treeToValue(document, BenchResult.class);
        } catch (JsonProcessingException e) {
            throw new CtlException(ExitCode.USAGE, file + " is not a complete benchmark result", remedy, e);
        }
    }

    Report report() {
        Table table = Table.of(
                Column.left("OPERATION"),
                Column.right("CLIENTS"),
                Column.right("OPS/S"),
                Column.right("MEDIAN"),
                Column.right("P99"),
                Column.right("MAX"),
                Column.right("FAILED"));
        for (Part part : parts) {
            table.row(
                    part.operation(),
                    part.clients(),
                    rate(part.operationsPerSecond()),
                    time(part.medianMicros()),
                    time(part.p99Micros()),
                    time(part.longestMicros()),
                    part.failed());
        }
        Table machines = Table.of(Column.left("NODE"), Column.right("FSYNC"), Column.right("CLIENT ROUND TRIP"));
        nodes.forEach(node -> machines.row(node.id(), time(node.forceMicros()), time(node.roundTripMicros())));
        return Report.of(KIND, this)
                .line(
                        context,
                        "  leader ",
                        leader,
                        "  version ",
                        version,
                        "  value size ",
                        HumanSize.of(settings.valueBytes()))
                .line("")
                .table(table)
                .line("")
                .table(machines)
                .name(context);
    }

    static String rate(double perSecond) {
        return String.format(Locale.ROOT, perSecond < 10 ? "%.1f" : "%,.0f", perSecond);
    }

    static String time(Long micros) {
        if (micros == null) {
            return "-";
        }
        double millis = micros / 1e3;
        return String.format(Locale.ROOT, millis < 10 ? "%.2f ms" : "%,.0f ms", millis);
    }

    Optional<Part> part(String operation, int clients) {
        return parts.stream()
                .filter(part -> part.operation().equals(operation) && part.clients() == clients)
                .findFirst();
    }
}
