package io.raftkv.ctl.programs;

import io.raftkv.it.cluster.Http;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Runs HAProxy with the documented configuration for the Consul API. */
final class Haproxy {
    private static final Guide GUIDE = new Guide(Path.of("../agent/docs/load-balancers.md"));

    /** The documented section must override these defaults. The log format is Debian's, and includes the query. */
    private static final String DEFAULTS = """
            global
                log stdout format raw local0
                maxconn 200
            defaults
                mode http
                option httplog
                timeout client 1s
                timeout server 1s
            """;

    private final String address = ProgramHost.freeAddress();
    private final RunningProgram process;

    Haproxy(ProgramHost host, ProgramCluster cluster) throws Exception {
        Map<String, String> replacements = new HashMap<>();
        replacements.put(ConsulEndpoint.EXAMPLE_ADDRESS, address);
        replacements.put("/etc/haproxy/raftkv-ca.pem", cluster.caFile());
        cluster.nodes()
                .forEach(node ->
                        replacements.put(node + ":8080", cluster.url(node).getAuthority()));
        String config = host.write("haproxy.cfg", DEFAULTS + GUIDE.block("haproxy", replacements));
        process = host.start(Map.of(), List.of("/usr/sbin/haproxy"), "-f", config);
        awaitReady();
    }

    void awaitReady() throws Exception {
        process.await(
                "HAProxy reaches a node",
                () -> Http.send("GET", "http://" + address + "/ready", null).status() == 200);
    }

    String address() {
        return address;
    }

    String log() throws IOException {
        return process.output();
    }

    /** Waits until each path has had a number of further successful requests. */
    void awaitRequests(int count, List<String> paths) throws Exception {
        int start = log().length();
        for (String path : paths) {
            Pattern success = Pattern.compile(" node\\d 200 .* " + Pattern.quote(path));
            process.await(
                    "requests for " + path,
                    () -> success.matcher(log().substring(start)).results().count() >= count);
        }
    }
}
