package io.raftkv.ctl.programs;

import io.raftkv.it.cluster.FreePorts;
import java.util.Map;

/** Runs a real Consul server in memory, without ACLs. */
final class ConsulServer {
    private static final String SETTINGS = """
            disable_update_check = true
            connect { enabled = false }
            ports { http = %d, server = %d, serf_lan = %d, serf_wan = -1, dns = -1, grpc = -1 }
            """;

    private final ProgramHost host;
    private final ConsulEndpoint endpoint;
    private final RunningProgram process;

    ConsulServer(ProgramHost host) throws Exception {
        this.host = host;
        int port = FreePorts.next();
        endpoint = new ConsulEndpoint("127.0.0.1:" + port, "unused");
        String config = host.write("consul.hcl", SETTINGS.formatted(port, FreePorts.next(), FreePorts.next()));
        process = host.start(
                Map.of(),
                InstalledPrograms.command("consul"),
                "agent",
                "-dev",
                "-node=source",
                "-bind=127.0.0.1",
                "-client=127.0.0.1",
                "-config-file=" + config);
        process.await(
                "Consul accepts sessions",
                () -> endpoint.get("/v1/health/node/source").text().contains("passing"));
    }

    ConsulEndpoint endpoint() {
        return endpoint;
    }

    /** Exports a prefix, and returns the file's path. */
    String export(String prefix) throws Exception {
        return host.write("export.json", new ConsulCli(host, endpoint.environment()).run("kv", "export", prefix));
    }

    void kill() throws Exception {
        process.kill();
    }
}
