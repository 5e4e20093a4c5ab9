package io.raftkv.ctl.programs;

import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A host in private namespaces, on which kubeadm and the guides use their real paths and ports. All of its processes end
 * with the test. If the test fails, the files and logs are kept in {@code target/it}.
 */
final class KubeadmNode implements BeforeEachCallback, AfterEachCallback {
    private static final Path SCRIPT =
            Path.of("src/test/resources/programs/kubeadm-node").toAbsolutePath();

    private Path directory;
    private RunningProgram namespaces;
    private int programs;

    @Override
    public void beforeEach(ExtensionContext context) throws Exception {
        directory = Files.createTempDirectory(
                Files.createDirectories(Path.of("target/it").toAbsolutePath()), "kubeadm-");
        namespaces = start(List.of("bash", SCRIPT.toString()));
        namespaces.awaitOutput("the node is ready");
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        namespaces.process().children().forEach(ProcessHandle::destroyForcibly);
        namespaces.awaitExit();
        if (context.getExecutionException().isEmpty()) {
            new LocalDisk().deleteTree(directory);
        } else {
            System.err.println("The logs of the failed test are in " + directory);
        }
    }

    /** Runs scripts in one shell that starts in the home directory, requires success, and returns the output. */
    String run(String... scripts) throws Exception {
        long init = namespaces.process().children().findFirst().orElseThrow().pid();
        return start(List.of(
                        "nsenter",
                        "--target=" + init,
                        "--user",
                        "--preserve-credentials",
                        "--net",
                        "--mount",
                        "--uts",
                        "--pid",
                        "--wd",
                        "bash",
                        "-euo",
                        "pipefail",
                        "-c",
                        String.join("\n", scripts)))
                .succeed();
    }

    private RunningProgram start(List<String> command) throws IOException {
        Path log = directory.resolve(programs++ + ".log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        Map<String, String> environment = builder.environment();
        environment.keySet().retainAll(Set.of("JAVA_HOME", "LC_ALL"));
        environment.put("HOME", directory.toString());
        environment.put("JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        environment.put("KUBECONFIG", "/etc/kubernetes/admin.conf");
        environment.put(
                "RAFTKV_AGENT", KillableCtl.AGENT.resolve("bin/raftkv-agent").toString());
        environment.put(
                "PATH",
                "%s:%s:%s:%s:/usr/sbin"
                        .formatted(
                                Path.of("target/dist/bin").toAbsolutePath(),
                                InstalledPrograms.etcdDirectory(),
                                InstalledPrograms.KUBERNETES,
                                System.getenv("PATH")));
        return new RunningProgram(builder.start(), log);
    }
}
