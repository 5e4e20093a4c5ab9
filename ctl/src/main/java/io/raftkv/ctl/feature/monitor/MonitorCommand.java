package io.raftkv.ctl.feature.monitor;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.client.PrometheusClient;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.context.PrometheusEndpoint;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.GroupCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.PrometheusOptions;
import io.raftkv.ctl.feature.monitor.MonitorCommand.MonitorCheckCommand;
import io.raftkv.ctl.feature.monitor.MonitorCommand.MonitorGenerateCommand;
import io.raftkv.disk.OutputFile;
import io.raftkv.disk.OutputMode;
import io.raftkv.disk.TextFileReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Groups the {@code raftkvctl monitor} subcommands. */
@Command(
        name = "monitor",
        description = "Set up and verify monitoring with Prometheus and Grafana.",
        subcommands = {MonitorGenerateCommand.class, MonitorCheckCommand.class})
public final class MonitorCommand extends GroupCommand {
    /** Implements {@code raftkvctl monitor generate}, which writes Prometheus and Grafana configuration files. */
    @Command(
            name = "generate",
            description = {
                "Generate a Prometheus configuration, alert rules and Grafana dashboards.",
                "The context's nodes are used as the scrape targets.",
                "Exits with code 6 if a file already exists with different contents."
            },
            footer = {
                "raftkvctl monitor generate ./monitoring",
                "raftkvctl monitor generate ./monitoring --context prod --overwrite"
            })
    static final class MonitorGenerateCommand extends CtlCommand {
        @Parameters(paramLabel = "DIR", description = "Directory to write to; it is created if necessary.")
        private Path directory;

        @Option(names = "--overwrite", description = "Overwrite existing files that have different contents.")
        private boolean overwrite;

        private record GeneratedFiles(String directory, List<String> files) {}

        private static boolean hasContent(Path file, String text) throws IOException {
            byte[] expected = text.getBytes(StandardCharsets.UTF_8);
            return Files.size(file) == expected.length && Arrays.equals(TextFileReader.bytes(file), expected);
        }

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            Map<String, String> files = MonitoringFiles.of(invocation.context());
            for (Map.Entry<String, String> file : files.entrySet()) {
                Path path = directory.resolve(file.getKey());
                if (!overwrite && Files.exists(path) && !hasContent(path, file.getValue())) {
                    throw CtlException.refused(
                            path + " already exists with different contents; nothing was written",
                            "choose another directory, or use --overwrite");
                }
            }
            for (Map.Entry<String, String> file : files.entrySet()) {
                Path path = directory.resolve(file.getKey());
                Files.createDirectories(path.getParent());
                OutputFile.write(path, OutputMode.DEFAULT, file.getValue().getBytes(StandardCharsets.UTF_8));
            }
            List<String> names = List.copyOf(files.keySet());
            CommandReport report = CommandReport.of("MonitoringFiles", new GeneratedFiles(directory.toString(), names));
            names.forEach(name -> report.line(directory.resolve(name)).name(name));
            invocation.print(report);
            return ExitCode.OK;
        }
    }

    /** Implements {@code raftkvctl monitor check}, which verifies the scrape targets and alert rules. */
    @Command(
            name = "check",
            description = {
                "Check that Prometheus scrapes every member and has all alert rules.",
                "Exits with code 10 if a scrape target or an alert rule is missing or not working."
            },
            footer = {"raftkvctl monitor check --prometheus http://prometheus.example.com:9090"})
    static final class MonitorCheckCommand extends CtlCommand {
        @Option(
                names = "--prometheus",
                paramLabel = "URL",
                description = "Prometheus URL (default: the URL in the context, or ${DEFAULT-VALUE}).")
        private String prometheus = "http://localhost:9090";

        @Option(
                names = "--login-file",
                paramLabel = "FILE",
                description = "File containing USER:PASSWORD for Prometheus basic authentication.")
        private Path loginFile;

        private record MonitoringCheckResult(String prometheus, int members, int alerts, List<String> problems) {}

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            PrometheusEndpoint server = PrometheusOptions.server(
                            invocation, isGiven("--prometheus") ? prometheus : null, loginFile)
                    .orElseGet(() -> new PrometheusEndpoint(prometheus, Optional.ofNullable(loginFile)));
            ClusterStatus status = invocation.clusterProbe().collect();
            List<String> problems = new ArrayList<>();
            List<String> alerts = MonitoringFiles.alertNames();
            String url;
            try (PrometheusClient client = PrometheusOptions.client(server, invocation)) {
                url = client.url();
                List<JsonNode> rules = client.alertingRules();
                compareTargets(status, client.targets(), rules, problems);
                compareAlerts(alerts, rules, problems);
            }
            int members = status.members().size();
            if (members == 0) {
                problems.add("no node returned the member list, so no target was checked: raftkvctl status");
            }
            CommandReport report = CommandReport.of(
                            "MonitoringCheck", new MonitoringCheckResult(url, members, alerts.size(), problems))
                    .line(
                            problems.isEmpty()
                                    ? Cell.of("complete", TextStyle.GOOD)
                                    : Cell.of("incomplete", TextStyle.BAD),
                            "  " + url + "  " + members + " members, " + alerts.size() + " alerts");
            problems.forEach(problem -> report.line("  - ", problem));
            invocation.print(report);
            return problems.isEmpty() ? ExitCode.OK : ExitCode.UNHEALTHY;
        }

        private static void compareTargets(
                ClusterStatus status, List<JsonNode> targets, List<JsonNode> rules, List<String> problems) {
            Map<String, JsonNode> byAddress = new TreeMap<>();
            targets.forEach(target -> byAddress.put(PrometheusClient.addressOf(target), target));
            for (NodeStatus node : status.nodes()) {
                if (node.suffrage() == null || node.http() == null) {
                    continue;
                }
                JsonNode target = byAddress.get(Endpoint.parse(node.http()).authority());
                if (target == null) {
                    problems.add(node.id() + " (" + node.http() + ") is not a scrape target");
                    continue;
                }
                String health = target.path("health").asText();
                String job = target.path("labels").path("job").asText();
                if (health.equals("unknown")) {
                    problems.add(node.id() + " is a target, but Prometheus has not scraped it yet");
                } else if (!health.equals("up")) {
                    problems.add(node.id() + " is a target, but the scrape fails: "
                            + target.path("lastError").asText());
                } else if (target.path("labels").path("cluster").isMissingNode()) {
                    problems.add("the target " + node.id() + " has no label 'cluster', which the alerts need");
                } else if (isUnmatchedJob(job, rules)) {
                    problems.add(
                            "the target " + node.id() + " has a job name that the alert rules do not match: " + job);
                }
            }
        }

        /**
         * Returns whether the rules that select by job all miss this job. Alerts for absent metrics can identify a
         * target only by its job.
         */
        private static boolean isUnmatchedJob(String job, List<JsonNode> rules) {
            List<String> jobQueries = rules.stream()
                    .map(rule -> rule.path("query").asText())
                    .filter(query -> query.contains("job="))
                    .toList();
            return !jobQueries.isEmpty()
                    && jobQueries.stream().noneMatch(query -> query.contains("job=\"" + job + "\""));
        }

        private static void compareAlerts(List<String> expected, List<JsonNode> rules, List<String> problems) {
            for (String name : expected) {
                Optional<JsonNode> rule = rules.stream()
                        .filter(each -> Objects.equals(each.path("name").asText(), name))
                        .findFirst();
                if (rule.isEmpty()) {
                    problems.add("the alert rule " + name + " is missing");
                } else if ("err".equals(rule.get().path("health").asText())) {
                    problems.add("the alert " + name + " cannot be evaluated: "
                            + rule.get().path("lastError").asText());
                }
            }
        }
    }
}
