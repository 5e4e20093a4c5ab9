package io.raftkv.ctl.programs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.BackupPositionClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** An encrypted repository and its {@code backup follow} process, with the options from the deployment guide. */
final class ContinuousBackup {
    static final Path CURRENT_CTL = Path.of("target/dist/bin/raftkvctl").toAbsolutePath();

    private static final Pattern STORED = Pattern.compile("up to index (\\d+)\n");

    private final ProgramHost host;
    private final ProgramCluster cluster;
    private RunningProgram process;

    /** Creates the repository with a given build of {@code raftkvctl}, and waits for the first backup. */
    ContinuousBackup(ProgramHost host, ProgramCluster cluster, Path ctl) throws Exception {
        this.host = host;
        this.cluster = cluster;
        Files.createDirectory(temporaryDirectory());
        run(
                        ctl,
                        "repo",
                        "init",
                        repository().toString(),
                        "--name=main",
                        "--encrypt",
                        "--key-file=" + host.path("backup.key"))
                .succeed();
        start(ctl);
        awaitCaughtUp();
    }

    Path repository() {
        return host.path("repository");
    }

    Path temporaryDirectory() {
        return host.path("backup-tmp");
    }

    RunningProgram process() {
        return process;
    }

    /** Replaces the process, as a package update does. */
    void restartWith(Path ctl) throws Exception {
        process.terminate();
        start(ctl);
    }

    /** Waits until the running process has stored every write that has been acknowledged so far. */
    void awaitCaughtUp() throws Exception {
        try (AgentClient client = cluster.connect()) {
            long index = new BackupPositionClient(client).read().appliedIndex();
            process.await(
                    "index " + index + " is stored",
                    () -> STORED.matcher(process.output())
                            .results()
                            .anyMatch(line -> Long.parseLong(line.group(1)) >= index));
        }
    }

    void assertNoGap() throws IOException {
        JsonNode windows = cluster.json("backup", "status", "--repo=main").requiredAt("/recovery/windows");
        assertThat(windows).hasSize(1);
        assertThat(windows.get(0).required("ranges")).hasSize(1);
    }

    private void start(Path ctl) throws IOException {
        process = run(ctl, "backup", "follow", "--repo=main", "--keep-daily=7");
    }

    private RunningProgram run(Path ctl, String... arguments) throws IOException {
        Map<String, String> environment = new HashMap<>(cluster.shellEnvironment());
        environment.put("TMPDIR", temporaryDirectory().toString());
        return host.start(environment, List.of(ctl.toString()), arguments);
    }
}
