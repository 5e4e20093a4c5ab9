package io.raftkv.ctl.feature.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Role;
import io.raftkv.ctl.service.credentials.JwtSecretProvisioner;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.ctl.testing.FakeHosts;
import io.raftkv.tls.TestAuthority;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which credentials a host keeps when its node leaves the cluster, and which it has when the node returns. */
final class RetiredHostTest {
    private static final String SECRET = JwtSecretProvisioner.generate(2);
    private static final String ENVIRONMENT = "JAVA_OPTS=-Xmx1g\nRAFTKV_JWT_SECRET=" + SECRET + "\n";
    private static final TestAuthority CA = TestAuthority.named("CA of prod");

    @TempDir
    private Path home;

    private FakeCluster cluster;
    private FakeHosts hosts;

    @BeforeEach
    void createCluster() throws IOException {
        cluster = FakeCluster.of(3);
        cluster.records().caller("alice", Role.ADMIN);
        hosts = FakeHosts.in(home);
        hosts.program("bin/systemctl", "#!/bin/sh\necho ActiveState=inactive; [ $1 != is-enabled ]\n");
        hosts.program("bin/timeout", "#!/bin/sh\n");
        StringBuilder add = new StringBuilder("context add prod");
        for (int n = 1; n <= 3; n++) {
            hosts.start(n, "inactive");
            Path config = write(n, "config/config.yaml", "raft:\n  enabled: true\n  node_id: node" + n + "\n");
            write(n, "config/raftkv.env", ENVIRONMENT);
            write(n, "config/tls/node.pem", CA.member().pem());
            write(n, "config/tls/ca.pem", CA.pem());
            cluster.node(n).configFile("/etc/raftkv/" + config.getFileName());
            add.append(" --node id=node" + n + ",http=" + cluster.node(n).url() + ",ssh=host" + n + ",data_dir="
                    + hosts.data(n));
        }
        run(ExitCode.OK, add.toString());
    }

    @AfterEach
    void stopCluster() {
        cluster.close();
    }

    @Test
    void shouldDeleteEveryCopyOfTheSecretAndTheNodeKeyAndNameOtherKeys() throws Exception {
        for (String copy : List.of("raftkv.env.before", "before-9f2c/etc/raftkv/raftkv.env")) {
            write(3, "config/" + copy, "RAFTKV_JWT_SECRET_ALSO=\"" + SECRET + "\"\n");
        }
        for (String copy : List.of("node.pem.before", "node.pem.stale", "before-9f2c/node.pem")) {
            write(3, "config/tls/" + copy, CA.member().pem());
        }
        write(3, "config/config.yaml.before", "auth:\n  jwt_secret: " + SECRET + "\n");
        String unit = "[Service]\nEnvironment=\"RAFTKV_JWT_SECRET=" + SECRET + "\"\n";
        write(3, "units/raftkv.service.by-hand", unit);
        Path keptForRollback = keepManualInstallation(unit);
        Path external = write(
                3, "pki/node.pem", TestAuthority.named("Corporate CA").member().pem());
        write(3, "config/config.yaml", "tls:\n  key: " + external + "\n");
        Path authority = write(3, "config/ca.key", CA.own().pem());
        Path secretFile =
                write(3, "units/raftkv.service.d/secret.conf", "Environment=RAFTKV_JWT_SECRET_FILE=/run/jwt\n");

        String output = run(ExitCode.OK, "remove node3 --wipe --yes");

        assertThat(filesWith(3, SECRET)).isEmpty();
        assertThat(keptForRollback).doesNotExist();
        assertThat(filesWith(3, "PRIVATE KEY")).containsExactlyInAnyOrder(external, authority);
        assertThat(output.lines().filter(line -> line.contains("node3 keeps "))).hasSize(3);
        assertThat(output)
                .contains(external.toString(), authority.toString(), secretFile.toString())
                .doesNotContain(SECRET);
        assertThat(hosts.file(3, "config/raftkv.env")).hasContent("JAVA_OPTS=-Xmx1g");
        assertThat(filesWith(1, SECRET)).isNotEmpty();
    }

    @Test
    void shouldKeepTheCredentialsUntilTheRemovalHasCommitted() throws IOException {
        cluster.node(1).stop();
        cluster.leader("node2");

        run(ExitCode.REFUSED, "remove node3 --wipe --yes");
        run(ExitCode.OK, "remove node1 --wipe --dry-run");

        assertThat(filesWith(3, SECRET)).isNotEmpty();
        assertThat(filesWith(1, SECRET)).isNotEmpty();
    }

    @Test
    void shouldKeepTheCredentialsOfAnotherNodeOnTheSameHost() throws IOException {
        run(ExitCode.OK, "context set --node id=node3,ssh=host2,service=raftkv-second");

        assertThat(run(ExitCode.OK, "remove node3 --wipe --yes")).contains("node3 keeps its credentials");

        assertThat(filesWith(2, SECRET)).isNotEmpty();
        assertThat(filesWith(2, "PRIVATE KEY")).isNotEmpty();
    }

    @Test
    void shouldFinishADestructionThatHasDeletedCredentialsInsteadOfRollingItBack() throws IOException {
        hosts.program("bin/sync", "#!/bin/sh\n[ $HOST != host2 ]\n");
        run(ExitCode.FAILURE, "cluster destroy --confirm prod");
        String id = CtlRun.with(home).run("op", "list", "-o", "name").out().strip();

        assertThat(run(ExitCode.REFUSED, "op abort --yes " + id)).contains("raftkvctl op resume " + id);
        hosts.program("bin/sync", "#!/bin/sh\n");
        run(ExitCode.OK, "op resume --yes " + id);

        for (int n = 1; n <= 3; n++) {
            assertThat(filesWith(n, SECRET)).isEmpty();
            assertThat(filesWith(n, "PRIVATE KEY")).isEmpty();
        }
    }

    /** A node that is set up like a new host receives the members' credentials. The fake hosts have no agent to copy. */
    @Test
    void shouldSetUpAFormerMemberAgainIfItsCredentialsAreMissingOrRetired() throws IOException {
        run(ExitCode.OK, "remove node3 --yes");
        assertThat(isSetUpLikeANewHost()).isFalse();

        write(3, "config/raftkv.env", ENVIRONMENT + "RAFTKV_JWT_SECRET_ALSO=" + JwtSecretProvisioner.generate(1));
        assertThat(isSetUpLikeANewHost()).as("a retired secret").isTrue();

        write(3, "config/raftkv.env", "");
        assertThat(isSetUpLikeANewHost()).as("a wiped host").isTrue();

        write(3, "config/raftkv.env", ENVIRONMENT);
        write(
                3,
                "config/tls/ca.pem",
                CA.pem() + TestAuthority.named("CA 0 of prod").pem());
        assertThat(isSetUpLikeANewHost()).as("a retired CA").isTrue();
    }

    /** Returns whether the plan reads a member's configuration, which only the setup of a new host does. */
    private boolean isSetUpLikeANewHost() {
        long before = configurationRequests();
        CtlRun.with(home).environment("RAFTKVCTL_SSH", hosts.ssh()).run("replace", "node3", "--dry-run");
        return configurationRequests() > before;
    }

    private long configurationRequests() {
        return cluster.node(2).requests().stream()
                .filter("GET /admin/config"::equals)
                .count();
    }

    /** Creates the package that an upgrade keeps of a manual installation. */
    private Path keepManualInstallation(String unit) throws Exception {
        Path kept = write(3, "packages/0a1b/kind", "tree\n").getParent();
        Files.writeString(Files.createDirectories(home.resolve("root/etc")).resolve("raftkv.service"), unit);
        Process tar = new ProcessBuilder("tar", "-czf", kept + "/package", "-C", home + "/root", "etc").start();
        assertThat(tar.waitFor()).isZero();
        return kept;
    }

    private Path write(int host, String path, String text) throws IOException {
        Path file = hosts.file(host, path);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    private List<Path> filesWith(int host, String text) throws IOException {
        List<Path> matches = new ArrayList<>();
        try (Stream<Path> files = Files.walk(hosts.file(host, ""))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    matches.add(file);
                }
            }
        }
        return matches;
    }

    private String run(ExitCode expected, String line) {
        CtlRun run = CtlRun.with(home).environment("RAFTKVCTL_SSH", hosts.ssh()).run(line.split(" "));
        assertThat(run.code()).as("%s: %s%s", line, run.out(), run.err()).isEqualTo(expected);
        return run.out() + run.err();
    }
}
