package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests deleted, full and relocated data directories on real hosts, and follows the remedies that are suggested. */
@Tag("weekly-hosts")
final class LabDisksIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String MAIN_PID_COMMAND = "systemctl show --property=MainPID --value raftkv";

    @TempDir
    private Path directory;

    /** Writes keys sequentially to the nodes in round-robin order, and records the acknowledged keys in a file. */
    private final class Writer implements AutoCloseable {
        private final Path acknowledged = directory.resolve("acknowledged");
        private final Path stopFile = directory.resolve("end");
        private final Process process;

        Writer(Lab lab) throws Exception {
            process = lab.start(acknowledged, "exec", "lan", "bash", "-c", """
                    for ((i = 0; i < 100000; i++)); do
                        [[ ! -e $0 ]] || exit 0
                        curl -sfo /dev/null -m 5 -X PUT -d 1 "http://node$((i % 3 + 1)):8080/keys/w$i" && echo "w$i"
                    done""", stopFile.toString());
        }

        void awaitMore() throws Exception {
            int before = keys().size();
            Await.that("more writes", TIMEOUT, () -> keys().size() >= before + 20);
        }

        List<String> keys() throws Exception {
            return Files.readAllLines(acknowledged).stream()
                    .filter(line -> line.matches("w[0-9]+"))
                    .toList();
        }

        @Override
        public void close() throws IOException {
            Files.writeString(stopFile, "");
            process.onExit().join();
        }
    }

    private static String leader(Lab lab) throws Exception {
        return lab.require("exec", "node1", "curl -s localhost:8080/cluster/leader | jq -j .leader");
    }

    private static boolean healthContains(Lab lab, String node, String text) throws Exception {
        return lab.run("exec", node, "curl -s localhost:8080/health").output().contains(text);
    }

    /** Waits for the condition and prints the elapsed time, which is not asserted because the machine may be busy. */
    private static void awaitAndPrintDuration(String description, Callable<Boolean> done) throws Exception {
        long startNanos = System.nanoTime();
        Await.that(description, TIMEOUT, done);
        System.out.println(description + " after "
                + Duration.ofNanos(System.nanoTime() - startNanos).toMillis() + " ms");
    }

    @Test
    void shouldLoseNothingWhenTheFilesOfAFollowerAndThenOfTheLeaderAreDeleted() throws Exception {
        try (Lab lab = Lab.upCluster()) {
            LabOperator operator = LabOperator.of(lab, directory);
            List<String> written;
            try (Writer writer = new Writer(lab)) {
                writer.awaitMore();
                deleteAndReplace(operator, leader(lab).equals("node2") ? "node3" : "node2");
                writer.awaitMore();
                deleteAndReplace(operator, leader(lab));
                writer.awaitMore();
                written = writer.keys();
            }
            assertThat(operator.succeed("kv", "list", "--limit", "100000", "-o", "name")
                            .lines())
                    .containsAll(written);
        }
    }

    private static void deleteAndReplace(LabOperator operator, String node) throws Exception {
        Lab lab = operator.lab();
        String process = lab.require("exec", node, MAIN_PID_COMMAND);

        lab.require("exec", node, "rm -rf /var/lib/raftkv/*");

        awaitAndPrintDuration(node + " reports FILES_DELETED", () -> healthContains(lab, node, "FILES_DELETED"));
        assertThat(lab.require("exec", node, MAIN_PID_COMMAND))
                .as("the agent keeps running")
                .isEqualTo(process);
        assertThat(operator.ctl("status").output()).contains("raftkvctl replace " + node);
        operator.succeed("replace", node, "--yes");
        operator.awaitHealthy();
    }

    @Test
    void shouldExportAllKeysFromSingleNodeWhoseFilesWereDeleted() throws Exception {
        try (Lab lab = Lab.up(1)) {
            lab.require("install");
            LabOperator operator = new LabOperator(lab, directory, lab.sshConfiguration());
            operator.succeed("context", "add", "lab", "--node", "id=node1,http=http://node1:8080,ssh=node1,sudo=true");
            operator.awaitHealthy();
            lab.require("exec", "node1", "curl -sf -X PUT -d 1 'localhost:8080/keys/k[1-200]'");

            lab.require("exec", "node1", "rm -rf /var/lib/raftkv/*");

            awaitAndPrintDuration("node1 reports FILES_MISSING", () -> healthContains(lab, "node1", "FILES_MISSING"));
            assertThat(operator.expect(ExitCode.REFUSED, "node", "restart", "node1", "--yes", "--confirm", "lab"))
                    .contains("kv export");
            operator.succeed("kv", "export", directory.resolve("saved").toString());
            assertThat(Files.readAllLines(directory.resolve("saved"))).hasSize(200);
        }
    }

    @Test
    void shouldResumeWritesAutomaticallyWhenLeaderDiskIsFull() throws Exception {
        try (Lab lab = Lab.upCluster(LabOption.SMALL_DATA_DISKS)) {
            LabOperator.of(lab, directory);
            String full = leader(lab);
            try (Writer writer = new Writer(lab)) {
                writer.awaitMore();

                lab.require("disk", full, "fill", "4096");

                awaitAndPrintDuration(
                        "another node is the leader and accepts writes",
                        () -> !leader(lab).equals(full)
                                && lab.run("exec", full, "curl -sf -X PUT -d 1 localhost:8080/keys/fits")
                                                .status()
                                        == 0);
                writer.awaitMore();
            }
        }
    }

    @Test
    void shouldSuggestSystemdDropInForRelocatedDataDirectory() throws Exception {
        try (Lab lab = Lab.upCluster()) {
            LabOperator operator = LabOperator.of(lab, directory);
            String move = "systemctl stop raftkv && mv /var/lib/raftkv /srv/raftkv && ";
            String addToStorage = "sed -i 's,^storage:,&\\n  data_dir: /srv/raftkv,' /etc/raftkv/config.yaml";

            lab.run("exec", "node2", move + "ln -s /srv/raftkv /var/lib/raftkv && systemctl start raftkv");
            assertThat(operator.ctl("doctor", "--node", "node2").output().replaceAll("\\s+", " "))
                    .contains("StateDirectory= and ReadWritePaths=/var/lib/raftkv");
            installDropIn(operator, "node2", "StateDirectory=\\nReadWritePaths=/var/lib/raftkv");

            lab.run("exec", "node3", move + addToStorage + " && systemctl start raftkv");
            assertThat(operator.ctl("doctor", "--node", "node3").output()).contains("ReadWritePaths=/srv/raftkv");
            installDropIn(operator, "node3", "ReadWritePaths=/srv/raftkv");

            lab.require(
                    "exec",
                    "node1",
                    "install -d -o raftkv /srv/audit && printf 'audit:\\n  dir: /srv/audit\\n'"
                            + " >>/etc/raftkv/config.yaml && systemctl restart raftkv");
            Await.that("node1 suggests the drop-in", TIMEOUT, () -> {
                lab.run("exec", "node1", "curl -s -X POST localhost:8080/admin/undrain");
                return healthContains(lab, "node1", "ReadWritePaths=/srv/audit");
            });
            installDropIn(operator, "node1", "ReadWritePaths=/srv/audit");
            assertThat(lab.require("exec", "node1", "curl -s -X POST localhost:8080/admin/undrain && cat /srv/audit/*"))
                    .contains("POST /admin/undrain");
        }
    }

    private static void installDropIn(LabOperator operator, String node, String lines) throws Exception {
        String unit = "/etc/systemd/system/raftkv.service.d";
        operator.lab()
                .require(
                        "exec",
                        node,
                        "mkdir " + unit + " && printf '[Service]\\n" + lines + "\\n' >" + unit
                                + "/override.conf && systemctl daemon-reload && systemctl restart raftkv");
        operator.awaitHealthy();
    }
}
