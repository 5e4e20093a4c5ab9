package io.raftkv.ctl.feature.monitor;

import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.context.ClientTlsFiles;
import io.raftkv.ctl.base.context.Context;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.Yaml;

/** Provides the files from {@code packaging/monitoring}, which are bundled in the JAR. */
final class MonitoringFiles {
    private static final String CONFIGURATION = "prometheus.yml";
    private static final List<String> RULES = List.of("raftkv_alerts.yml", "raftkv_more_alerts.yml");
    private static final List<String> DASHBOARDS = List.of(
            "grafana/dashboards/overview.json", "grafana/dashboards/storage.json", "grafana/dashboards/cluster.json");

    private static final String TARGETS = """
                      - 'node1:8080'
                      - 'node2:8080'
                      - 'node3:8080'
            """;

    private MonitoringFiles() {}

    /** Returns the file contents by relative path, in display order. */
    static Map<String, String> of(Context context) {
        Map<String, String> files = new LinkedHashMap<>();
        files.put(CONFIGURATION, configuration(context));
        RULES.forEach(name -> files.put(name, read(name)));
        DASHBOARDS.forEach(name -> files.put(name, read(name)));
        return files;
    }

    private static String configuration(Context context) {
        List<Endpoint> agents =
                context.endpoints().stream().map(Endpoint::parse).toList();
        String targets = agents.stream()
                .map(agent -> "          - '" + agent.authority() + "'\n")
                .collect(Collectors.joining());
        String text = read(CONFIGURATION)
                .replace(TARGETS, targets)
                .replace("cluster: 'prod'  ", "cluster: '" + context.name() + "'  ");
        return agents.get(0).secure()
                ? text.replaceFirst("    metrics_path: '/metrics'\n", "$0" + tlsConfig(context.tls()))
                : text;
    }

    private static String tlsConfig(ClientTlsFiles tls) {
        StringBuilder lines = new StringBuilder("    scheme: 'https'\n");
        if (!tls.equals(ClientTlsFiles.NONE)) {
            lines.append("    tls_config:              # files on the machine that runs Prometheus\n");
            tls.ca().ifPresent(file -> lines.append("      ca_file: '" + file + "'\n"));
            tls.certificate().ifPresent(file -> lines.append("      cert_file: '" + file + "'\n"));
            tls.key().ifPresent(file -> lines.append("      key_file: '" + file + "'\n"));
        }
        return lines.toString();
    }

    /** Returns the names of all bundled alerts. */
    static List<String> alertNames() {
        return RULES.stream()
                .map(name -> (Map<?, ?>) new Yaml().load(read(name)))
                .flatMap(file -> ((List<?>) file.get("groups")).stream())
                .flatMap(group -> ((List<?>) ((Map<?, ?>) group).get("rules")).stream())
                .map(rule -> String.valueOf(((Map<?, ?>) rule).get("alert")))
                .toList();
    }

    private static String read(String name) {
        try (InputStream in = MonitoringFiles.class.getResourceAsStream("files/" + name)) {
            return new String(
                    Objects.requireNonNull(in, "the resource " + name + " is missing from this build")
                            .readAllBytes(),
                    StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
