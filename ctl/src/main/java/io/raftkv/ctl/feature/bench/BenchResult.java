package io.raftkv.ctl.feature.bench;

import static io.raftkv.util.ShellCommand.command;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.output.Column;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.disk.TextFileReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The results of one benchmark run. Latencies are in microseconds.
 *
 * @param leader the node that received the load
 * @param parts the measurements in execution order
 */
record BenchResult(
        String context,
        String time,
        String version,
        String leader,
        BenchSettings settings,
        List<BenchMeasurement> parts,
        List<BenchNodeLatency> nodes) {
    static final String KIND = "Benchmark";

    BenchResult {
        parts = List.copyOf(parts);
        nodes = List.copyOf(nodes);
    }

    /** Failed requests are missing from the throughput and the latencies. */
    ExitCode exitCode() {
        return parts.stream().anyMatch(part -> part.failed() > 0) ? ExitCode.PARTIAL : ExitCode.OK;
    }

    /**
     * Reads a saved result.
     *
     * @throws CtlException if the file is not the output of {@code raftkvctl bench run -o json}
     */
    static BenchResult read(Path file) throws IOException {
        String remedy = command("raftkvctl bench run -o json > %s", file);
        try {
            JsonNode document = Json.mapper().readTree(TextFileReader.read(file));
            if (!KIND.equals(document.path("kind").asText())) {
                throw CtlException.usage(file + " is not a benchmark result", remedy);
            }
            return Json.mapper().treeToValue(document, BenchResult.class);
        } catch (JsonProcessingException e) {
            throw new CtlException(ExitCode.USAGE, file + " is not a complete benchmark result", remedy, e);
        }
    }

    CommandReport report() {
        Table table = Table.of(
                Column.left("OPERATION"),
                Column.right("CLIENTS"),
                Column.right("OPS/S"),
                Column.right("MEDIAN"),
                Column.right("P99"),
                Column.right("MAX"),
                Column.right("FAILED"));
        for (BenchMeasurement measurement : parts) {
            table.row(
                    measurement.operation(),
                    measurement.clients(),
                    formatRate(measurement.operationsPerSecond()),
                    time(measurement.medianMicros()),
                    time(measurement.p99Micros()),
                    time(measurement.longestMicros()),
                    measurement.failed());
        }
        Table machines = Table.of(Column.left("NODE"), Column.right("FSYNC"), Column.right("CLIENT ROUND TRIP"));
        nodes.forEach(node -> machines.row(node.id(), time(node.forceMicros()), time(node.roundTripMicros())));
        return CommandReport.of(KIND, this)
                .line(
                        context,
                        "  leader ",
                        leader,
                        "  version ",
                        version,
                        "  value size ",
                        HumanSize.format(settings.valueBytes()))
                .line("")
                .table(table)
                .line("")
                .table(machines)
                .name(context);
    }

    static String formatRate(double perSecond) {
        return String.format(Locale.ROOT, perSecond < 10 ? "%.1f" : "%,.0f", perSecond);
    }

    static String time(Long micros) {
        if (micros == null) {
            return "-";
        }
        double millis = micros / 1e3;
        return String.format(Locale.ROOT, millis < 10 ? "%.2f ms" : "%,.0f ms", millis);
    }

    Optional<BenchMeasurement> measurement(String operation, int clients) {
        return parts.stream()
                .filter(measurement -> measurement.operation().equals(operation) && measurement.clients() == clients)
                .findFirst();
    }
}
