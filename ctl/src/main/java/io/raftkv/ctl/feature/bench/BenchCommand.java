package io.raftkv.ctl.feature.bench;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.Column;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.GroupCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OptionValueParser;
import io.raftkv.ctl.feature.bench.BenchCommand.BenchCompareCommand;
import io.raftkv.ctl.feature.bench.BenchCommand.BenchRunCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Groups the {@code raftkvctl bench} subcommands, which benchmark a cluster and compare results. */
@Command(
        name = "bench",
        description = "Benchmark the cluster and compare results.",
        subcommands = {BenchRunCommand.class, BenchCompareCommand.class})
public final class BenchCommand extends GroupCommand {
    private static final int CLIENTS_MAX = 1000;
    private static final int VALUE_BYTES_MAX = 1 << 20;
    private static final Duration DURATION_MIN = Duration.ofMillis(100);

    /** Runs the benchmark. A protected context requires confirmation, because the load slows down other clients. */
    private static Change measure(
            Invocation invocation, BenchSettings settings, Function<BenchResult, ExitCode> conclusion) {
        long seconds =
                Math.round(settings.partSeconds() * 2 * settings.clients().size());
        Plan plan = new Plan(
                "Benchmark " + invocation.context().name() + " for "
                        + HumanDuration.format(Duration.ofSeconds(seconds)),
                List.of(
                        "write keys with the prefix raftkvctl-bench/ as fast as the cluster accepts them",
                        "read them",
                        "delete them"),
                List.of("other clients will see higher latency during the benchmark"));
        return Change.printing(
                invocation,
                plan,
                Consent.IF_PROTECTED,
                () -> conclusion.apply(new Benchmark(invocation, settings).run()));
    }

    /** Implements {@code raftkvctl bench run}. */
    @Command(
            name = "run",
            description = {
                "Measure the throughput and latency of puts and gets.",
                "Requests are sent from this machine to the leader. To use the result with 'raftkvctl bench compare'"
                        + " later, save it with '-o json > FILE'."
            },
            footer = {"raftkvctl bench run", "raftkvctl bench run --clients 1,16,64 --duration 30s --value-size 1KiB"})
    static final class BenchRunCommand extends ChangeCommand {
        @Option(
                names = "--clients",
                paramLabel = "N",
                split = ",",
                defaultValue = "1,64",
                description = "Number of concurrent clients. A comma-separated list runs one benchmark for"
                        + " each number (default: ${DEFAULT-VALUE}).")
        private List<Integer> clients;

        @Option(
                names = "--duration",
                paramLabel = "TIME",
                defaultValue = "10s",
                description = "Duration of the measurement for each request type and client count (default:"
                        + " ${DEFAULT-VALUE}).")
        private String duration;

        @Option(
                names = "--value-size",
                paramLabel = "SIZE",
                defaultValue = "256B",
                description = "Size of each value (default: ${DEFAULT-VALUE}).")
        private String valueSize;

        @Override
        protected Change prepare(Invocation invocation) throws IOException {
            BenchSettings settings = new BenchSettings(measurementDuration().toMillis() / 1e3, valueBytes(), clients);
            if (clients.stream().anyMatch(number -> number < 1 || number > CLIENTS_MAX)) {
                throw CtlException.usage("--clients: expected numbers from 1 to " + CLIENTS_MAX + ", such as 1,64");
            }
            return measure(invocation, settings, result -> {
                invocation.print(result.report());
                return result.exitCode();
            });
        }

        private Duration measurementDuration() {
            Duration given = OptionValueParser.parse("--duration", () -> HumanDuration.parse(duration));
            if (given.compareTo(DURATION_MIN) < 0) {
                throw CtlException.usage("--duration must be at least " + HumanDuration.format(DURATION_MIN));
            }
            return given;
        }

        private int valueBytes() {
            long given = OptionValueParser.parse("--value-size", () -> HumanSize.parse(valueSize));
            if (given > VALUE_BYTES_MAX) {
                throw CtlException.usage("--value-size must be at most " + HumanSize.format(VALUE_BYTES_MAX));
            }
            return (int) given;
        }
    }

    /** Implements {@code raftkvctl bench compare}. */
    @Command(
            name = "compare",
            description = {
                "Compare a saved benchmark result with a new run or another saved result.",
                "A new run uses the same settings as the saved result.",
                "Exits with code 10 if throughput has dropped by more than 25 percent in any measurement."
            },
            footer = {"raftkvctl bench compare before.json", "raftkvctl bench compare before.json after.json"})
    static final class BenchCompareCommand extends ChangeCommand {
        /** On most machines, throughput below this fraction of the baseline is a regression rather than noise. */
        private static final double REGRESSION_RATIO = 0.75;

        @Parameters(index = "0", paramLabel = "BEFORE", description = "File with the earlier result.")
        private Path before;

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "AFTER",
                description = "File with the later result (default: run the benchmark now).")
        private Path after;

        /**
         * A pair of matching measurements.
         *
         * @param ratio the later throughput divided by the earlier throughput
         */
        private record Difference(
                String operation, int clients, BenchMeasurement before, BenchMeasurement after, double ratio) {}

        private record Comparison(BenchResult before, BenchResult after, List<Difference> differences) {}

        @Override
        protected Change prepare(Invocation invocation) throws IOException {
            BenchResult earlier = BenchResult.read(before);
            return after == null
                    ? measure(invocation, earlier.settings(), later -> compare(invocation, earlier, later))
                    : Change.readOnly(invocation, () -> compare(invocation, earlier, BenchResult.read(after)));
        }

        private ExitCode compare(Invocation invocation, BenchResult earlier, BenchResult later) {
            List<Difference> differences = differences(earlier, later);
            if (differences.isEmpty()) {
                throw CtlException.usage(
                        "the results cannot be compared, because they use different client counts",
                        command("raftkvctl bench compare %s", before));
            }
            invocation.print(report(new Comparison(earlier, later, differences)));
            return differences.stream().anyMatch(each -> each.ratio() < REGRESSION_RATIO)
                    ? ExitCode.UNHEALTHY
                    : later.exitCode();
        }

        private static List<Difference> differences(BenchResult earlier, BenchResult later) {
            List<Difference> differences = new ArrayList<>();
            for (BenchMeasurement baseline : earlier.parts()) {
                later.measurement(baseline.operation(), baseline.clients())
                        .ifPresent(current -> differences.add(new Difference(
                                baseline.operation(),
                                baseline.clients(),
                                baseline,
                                current,
                                current.operationsPerSecond() / baseline.operationsPerSecond())));
            }
            return differences;
        }

        private static CommandReport report(Comparison comparison) {
            Table table = Table.of(
                    Column.left("OPERATION"),
                    Column.right("CLIENTS"),
                    Column.right("OPS/S BEFORE"),
                    Column.right("OPS/S AFTER"),
                    Column.right("RATIO"),
                    Column.right("P99 BEFORE"),
                    Column.right("P99 AFTER"));
            for (Difference each : comparison.differences()) {
                table.row(
                        each.operation(),
                        each.clients(),
                        BenchResult.formatRate(each.before().operationsPerSecond()),
                        BenchResult.formatRate(each.after().operationsPerSecond()),
                        Cell.of(
                                String.format(Locale.ROOT, "%.2f×", each.ratio()),
                                each.ratio() < REGRESSION_RATIO ? TextStyle.BAD : TextStyle.PLAIN),
                        BenchResult.time(each.before().p99Micros()),
                        BenchResult.time(each.after().p99Micros()));
            }
            return CommandReport.of("BenchmarkComparison", comparison)
                    .line(
                            comparison.after().context(),
                            "  compared with ",
                            comparison.before().context(),
                            " at ",
                            comparison.before().time())
                    .line("")
                    .table(table)
                    .name(comparison.after().context());
        }
    }
}
