package io.raftkv.ctl.programs;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** Runs the {@code consul} command. */
record ConsulCli(ProgramHost host, Map<String, String> environment) {
    static final Guide GUIDE = Guide.forProgram("clients");
    static final String JOB_STARTED = "job started";

    /** Connects directly to a node over TLS. */
    static ConsulCli direct(ProgramHost host, ProgramCluster cluster, String node) throws IOException {
        Map<String, String> environment = new HashMap<>(Map.of("CONSUL_HTTP_TOKEN", cluster.token(GUIDE)));
        String exports = GUIDE.block(
                "sh",
                Map.of("node1:8080", cluster.url(node).getAuthority(), "/etc/raftkv/tls/ca.pem", cluster.caFile()));
        Pattern.compile("export (\\w+)=(.*)")
                .matcher(exports)
                .results()
                .forEach(export -> environment.put(export.group(1), export.group(2)));
        return new ConsulCli(host, environment);
    }

    RunningProgram start(String... arguments) throws IOException {
        return host.start(environment, InstalledPrograms.command("consul"), arguments);
    }

    String run(String... arguments) throws Exception {
        return start(arguments).succeed();
    }

    /** Starts a job that waits for a lock or semaphore, and holds it until the job's input is closed. */
    RunningProgram startJob(String prefix, int holdersMax) throws IOException {
        return start(
                "lock",
                "-monitor-retry=10",
                "-n=" + holdersMax,
                "-pass-stdin",
                prefix,
                "echo " + JOB_STARTED + "; cat");
    }
}
