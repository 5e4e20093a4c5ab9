package io.raftkv.ctl.programs;

import io.raftkv.it.cluster.Http;
import java.io.IOException;
import java.util.Map;

/** Runs Traefik with its Consul provider. */
final class Traefik {
    static final Guide GUIDE = Guide.forProgram("traefik");

    private static final String SERVER_SETTINGS = """
            global: {checkNewVersion: false, sendAnonymousUsage: false}
            entryPoints: {web: {address: "%s"}}
            """;

    private final String address = ProgramHost.freeAddress();
    private final RunningProgram process;

    Traefik(ProgramHost host) throws IOException {
        String config = host.write(
                "traefik.yml",
                GUIDE.block("yaml", host.endpoint(GUIDE).replacements()) + SERVER_SETTINGS.formatted(address));
        process = host.start(
                Map.of("AWS_EC2_METADATA_DISABLED", "true"),
                InstalledPrograms.command("traefik"),
                "--configFile=" + config);
    }

    void awaitStatus(String path, int status) throws Exception {
        process.await(
                path + " returns " + status,
                () -> Http.send("GET", "http://" + address + path, null).status() == status);
    }
}
