package io.raftkv.ctl.programs;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Runs the guide's connection examples against a node, each followed by a script that checks the library's results. */
record ClientLibraries(ProgramHost host, ProgramCluster cluster, String node) {
    String runPython() throws Exception {
        return run("/usr/bin/python3", "python", "client.py");
    }

    String runNode() throws Exception {
        return run("node", "javascript", "client.js");
    }

    private String run(String interpreter, String language, String script) throws Exception {
        URI url = cluster.url(node);
        String example = ConsulCli.GUIDE.block(
                language,
                Map.of(
                        "node1",
                        url.getHost(),
                        "8080,",
                        url.getPort() + ",",
                        "/etc/raftkv/tls/ca.pem",
                        cluster.caFile()));
        String file = host.write(script, example + Files.readString(Path.of("src/test/resources/programs", script)));
        Map<String, String> environment = Map.of(
                "CONSUL_HTTP_TOKEN",
                cluster.token(ConsulCli.GUIDE),
                "NODE_PATH",
                InstalledPrograms.libraries("node_modules"));
        return host.start(environment, List.of(interpreter), file).succeed();
    }
}
