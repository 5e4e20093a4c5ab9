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
                maxconn 4000
            defaults
                log global
                mode http
                option httplog
                timeout client 1s
                timeout server 1s
            """;

    private final String address = ProgramHost.freeAddress();
    private final LoopbackDns dns = new LoopbackDns();
    private final RunningProgram process;

    Haproxy(ProgramHost host, ProgramCluster cluster) throws Exception {
        Map<String, String> replacements = new HashMap<>();
        replacements.put(ConsulEndpoint.EXAMPLE_ADDRESS, address);
        replacements.put("127.0.0.1:8499", ProgramHost.freeAddress());
        replacements.put("/etc/haproxy/raftkv-ca.pem", cluster.caFile());
        cluster.nodes()
                .forEach(node -> replacements.put(
                        node + ".example.com:8080",
                        node + ".test:" + cluster.url(node).getPort()));
        replacements.put("parse-resolv-conf", "nameserver test " + dns.address());
        replacements.put("init-addr libc,none", "init-addr none");
        String config = host.write("haproxy.cfg", DEFAULTS + GUIDE.block("haproxy", replacements));
        process = host.start(Map.of(), List.of("/usr/sbin/haproxy"), "-f", config);
        dns.serveWhile(process.process());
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

    LoopbackDns dns() {
        return dns;
    }

    String log() throws IOException {
        return process.output();
    }

    /** Waits for a line that matches a regular expression, after an offset in the log. */
    void awaitLog(int offset, String regex) throws Exception {
        Pattern line = Pattern.compile(regex);
        process.await("HAProxy logs '" + regex + "'", () -> line.matcher(log()).find(offset));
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
