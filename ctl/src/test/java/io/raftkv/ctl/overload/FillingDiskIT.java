package io.raftkv.ctl.overload;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.auth.Tokens;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.SmallDisk;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TokenAdministrator;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** One client fills a node's disk. */
final class FillingDiskIT {
    private static final String ADMIN = Tokens.until("admin", Instant.now().getEpochSecond() + 7200);

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @TempDir
    Path home;

    private TestNode node;

    @Test
    void shouldNameThePrefixAndTheTokenOnlyToAdministratorsAndAdviseADeletionThatWorks() throws IOException {
        node = cluster.newNode("node1")
                .running(Path.of("../agent/target/dist/bin/raftkv-agent").toAbsolutePath())
                .set("raft.enabled", "false")
                .set("limits.memory", "256MiB")
                .set("storage.reserve", "400MiB")
                .set("storage.data_dir", home.resolve("disk/data").toString())
                .set("auth.enabled", "true")
                .setEnvironment("RAFTKV_JWT_SECRET", Tokens.SECRET);
        try (SmallDisk disk = SmallDisk.at(home.resolve("disk"), 1000 << 10);
                Closeable running = node.start()::kill9) {
            cluster.awaitReady(node);
            TokenAdministrator tokens = new TokenAdministrator(cluster, ADMIN);
            String exporter = tokens.create("exporter", Grant.of(Role.WRITE));
            String monitor = tokens.create("monitor", Grant.of(Role.MONITOR));
            assertThat(put(ADMIN, "apps/config", new byte[100])).isEqualTo(201);
            export(exporter);
            ctl(ADMIN, "snapshot", "create");
            // The keys alone now exceed the space above the reserve, so the node cannot recover by deleting its WAL.
            disk.size(490 << 10);
            Await.that(
                    "writes are rejected",
                    Duration.ofMinutes(1),
                    () -> put(ADMIN, "apps/config", new byte[100]) == 507);

            assertThat(ctl(monitor, "doctor"))
                    .contains("the clients' usage was not checked")
                    .doesNotContain("exporter", "exports/");
            assertThat(ctl(ADMIN, "doctor"))
                    .contains(
                            "largest prefixes: apps/exports/ (",
                            ": token exporter (",
                            "raftkvctl kv delete --prefix apps/exports/ ");
            assertThat(bundledDoctorReport()).contains("exporter").doesNotContain("exports/");

            ctl(ADMIN, "kv", "delete", "--prefix", "apps/exports/", "--yes");
            Await.that("writes resume", Duration.ofMinutes(2), () -> put(ADMIN, "apps/config", new byte[100]) < 300);
            assertThat(node.logText()).doesNotContain("exports/");
        }
    }

    private void export(String token) throws IOException {
        Random random = new Random(1);
        byte[] value = new byte[500_000];
        for (int i = 0; i < 200; i++) {
            random.nextBytes(value);
            assertThat(put(token, "apps/exports/" + Long.toHexString(random.nextLong()) + "/data", value))
                    .isEqualTo(201);
        }
    }

    private String bundledDoctorReport() {
        Path bundle = home.resolve("bundle.tar.gz");
        ctl(ADMIN, "support", "bundle", bundle.toString());
        return cluster.shell("tar -xzOf " + bundle + " --wildcards '*/doctor.txt'");
    }

    private int put(String token, String key, byte[] value) throws IOException {
        return Http.send("PUT", node.url("/keys/" + key), value, "Authorization", "Bearer " + token)
                .status();
    }

    private String ctl(String token, String... arguments) {
        CtlRun run = CtlRun.with(home)
                .endpoints(node.url(""))
                .environment("RAFTKVCTL_TOKEN", token)
                .run(arguments);
        return (run.out() + run.err()).replaceAll("\\s+", " ");
    }
}
