package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Destroys a secured cluster and its workstation. Each test recovers on new hosts from the files that were stored
 * off-site, in the directory that command lines call {@code SAFE}.
 */
@Tag("weekly-hosts")
final class LabTotalLossIT {
    private static final String PASSPHRASE = "correct horse battery staple";

    @TempDir
    private static Path safe;

    private static String agent;
    private static final List<String> secrets = new ArrayList<>(List.of(PASSPHRASE));

    @TempDir
    private Path directory;

    @BeforeAll
    static void createAndLoseCluster(@TempDir Path workstations) throws Exception {
        agent = Lab.built("raftkv-agent_*_amd64.deb").toString();
        Files.writeString(safe.resolve("passphrase"), PASSPHRASE);
        try (Lab lab = Lab.up(3, LabOption.DEBIAN_13)) {
            LabOperator alice = LabOperator.account(lab, workstations, "alice");
            Path key = alice.directory().resolve("backup.key");
            run(
                    alice,
                    "cluster create node1 node2 node3 --name prod --access secured --tls-name kv.example.com --yes --package "
                            + agent);
            run(alice, "token create app --write app/ --out SAFE/app.token");
            run(alice, "token create leaver --role admin --out SAFE/leaver.token");
            run(alice, "kv put app/before 1");
            run(alice, "repo init SAFE/repo --name main --encrypt --key-file " + key);
            on(
                    lab,
                    "node2",
                    "sed -i 's/snapshots_keep: 3/snapshots_keep: 7/' /etc/raftkv/config.yaml; d=/etc/systemd/system/raftkv.service.d; mkdir -p $d; printf '[Service]\\nNice=1\\n' >$d/nice.conf");
            run(alice, "kit create SAFE/prod.kit --passphrase-file SAFE/passphrase");
            run(alice, "backup create");
            run(alice, "token revoke leaver --yes");
            assertThat(run(alice, "restore plan latest")).contains("the current tokens are preserved");
            assertThat(alice.expect(ExitCode.REFUSED, arguments(recoverWithKit(""))))
                    .contains("is not lost");

            String token = Files.readString(safe.resolve("app.token")).strip();
            Files.writeString(safe.resolve("app.header"), "Authorization: Bearer " + token);
            Files.copy(alice.directory().resolve("ca/prod/ca.pem"), safe.resolve("app-ca.pem"));
            Files.copy(key, safe.resolve("backup.key"));
            secrets.addAll(List.of(
                    token,
                    jwtSecret(lab, "node1"),
                    Files.readAllLines(key).get(1).split(" ", -1)[1],
                    Files.readAllLines(alice.directory().resolve("ca/prod/ca.key"))
                            .get(2)));
            lab.require("exec", "lan", "rm", "-r", alice.directory().toString());
        }
    }

    @Test
    void shouldServeRetryingApplicationAfterTheRunbooksCommands() throws Exception {
        String page = Files.readString(Lab.PROJECT.resolve("runbooks/total-loss.md"));
        List<String> commands = page.substring(page.indexOf("## Recover with the kit"))
                .split("```(bash\n)?", -1)[1]
                .lines()
                .toList();
        assertThat(commands).hasSizeBetween(1, 3);
        try (Lab lab = Lab.up(3, LabOption.DEBIAN_13, LabOption.BARE);
                RetryingApplication app = application(lab, safe.resolve("app-ca.pem"), LabOperator.NODES)) {
            LabOperator bob = LabOperator.account(lab, directory, "bob");
            StringBuilder output = new StringBuilder();
            Set<String> commandLines = ConcurrentHashMap.newKeySet();
            ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor();
            Future<?> sampling = sampler.scheduleWithFixedDelay(
                    () -> ProcessHandle.current()
                            .descendants()
                            .forEach(process -> process.info().commandLine().ifPresent(commandLines::add)),
                    0,
                    100,
                    TimeUnit.MILLISECONDS);
            try {
                for (String command : commands) { // the added options replace the prompts
                    output.append(run(
                            bob,
                            command.replace("raftkvctl ", "")
                                    .replace("prod.kit", "SAFE/prod.kit --passphrase-file SAFE/passphrase --yes")
                                    .replaceFirst("\\S+\\.deb", agent)));
                }
            } finally {
                sampling.cancel(false);
                sampler.shutdown();
            }

            assertServedWithoutLoss(app, bob, LabOperator.NODES);
            assertThat(output)
                    .containsSubsequence(
                            "revoked token  alice@",
                            "revoked token  leaver",
                            "active token   app",
                            "clients keep their CA file")
                    .doesNotContain("WARNING", "warning");
            bob.expect(ExitCode.ACCESS_DENIED, arguments("whoami --token-file SAFE/leaver.token"));
            assertThat(run(bob, "status")).contains("HEALTHY", "voters 3");
            assertThat(run(bob, "tls show")).contains("kv.example.com");
            assertThat(jwtSecret(lab, "node3")).isIn(secrets);
            assertThat(
                            on(
                                    lab,
                                    "node2",
                                    "cat /etc/raftkv/config.yaml; ls /etc/raftkv; systemctl show raftkv -p Nice -p UnitFileState"))
                    .contains("snapshots_keep: 7", "Nice=1", "UnitFileState=enabled")
                    .doesNotContain("before-");
            // sudo writes every privileged command line to the host's journal.
            for (String node : LabOperator.NODES) {
                output.append(on(lab, node, "journalctl --no-pager --all"));
            }
            output.append(on(lab, "lan", "find " + bob.directory().resolve("state") + " -type f -exec cat {} +"))
                    .append(commandLines);
            for (String expected : List.of("COMMAND=", "\"kind\":\"rebuild\"", "recover cluster --kit")) {
                assertThat(output.indexOf(expected)).as(expected).isNotNegative();
            }
            assertThat(secrets).noneMatch(output.toString()::contains);
        }
    }

    @Test
    void shouldResumeOnOtherHostsAfterInterruptionsAndAReboot() throws Exception {
        List<String> nodes = List.of("node4", "node2");
        try (Lab lab = Lab.up(4, LabOption.DEBIAN_13, LabOption.BARE);
                RetryingApplication app = application(lab, safe.resolve("app-ca.pem"), nodes)) {
            LabOperator bob = LabOperator.account(lab, directory, "bob");
            run(bob, "kit import SAFE/prod.kit --passphrase-file SAFE/passphrase");
            bob.killAfterOutput(
                    "node4: install its files",
                    arguments(recoverWithKit("node4 node2 --keep-admin leaver,typo --backup " + firstBackup())));
            String resume = "op resume " + bob.unfinished();
            bob.killAfterOutput("node4: write the configuration", arguments(resume));
            lab.require("crash", "node4");
            lab.require("boot", "node4");
            assertThat(on(lab, "node4", "systemctl show raftkv -p ActiveState")).contains("=inactive");
            bob.killAfterOutput("revoke the restored admin tokens", arguments(resume));
            app.awaitServedBy("node4");

            assertThat(run(bob, resume))
                    .contains(
                            "revoked token  alice@",
                            "active token   leaver",
                            "--keep-admin typo had no effect",
                            "clients must use https://node4:8080",
                            "raftkvctl recover fence node1 node3 --context prod");
            assertThat(run(bob, "recover fence --confirm prod")).contains("node1 is skipped", "node3 is skipped");
            assertServedWithoutLoss(app, bob, nodes);
            run(bob, "whoami --token-file SAFE/leaver.token");
        }
    }

    @Test
    void shouldRollBackAndRecoverWithoutTheKit() throws Exception {
        String source = " --repo SAFE/repo --key-file SAFE/backup.key";
        String recover =
                "recover cluster node1 --name prod --yes --package " + agent + source + " --backup " + firstBackup();
        try (Lab lab = Lab.up(1, LabOption.DEBIAN_13)) {
            LabOperator bob = LabOperator.account(lab, directory, "bob");
            run(bob, "kit import SAFE/prod.kit --passphrase-file SAFE/passphrase");
            bob.killAfterOutput("install its files", arguments(recoverWithKit("node1")));
            run(bob, "op abort --yes " + bob.unfinished());
            assertThat(jwtSecret(lab, "node1")).isEmpty();

            LabOperator carol = LabOperator.account(lab, directory, "carol");
            assertThat(run(carol, recover + " --access unsecured --dry-run")).contains("is UNSECURED");
            assertThat(carol.directory().resolve("contexts.yaml")).doesNotExist();
            try (RetryingApplication app =
                    application(lab, carol.directory().resolve("ca/prod/ca.pem"), List.of("node1"))) {
                assertThat(run(carol, recover)).contains("clients must replace their CA file", "revoked token  leaver");
                assertServedWithoutLoss(app, carol, List.of("node1"));
            }
            carol.expect(ExitCode.ACCESS_DENIED, arguments("whoami --token-file SAFE/leaver.token"));

            run(carol, "cluster destroy --confirm prod");
            assertThat(run(carol, recover + " --access unsecured"))
                    .containsSubsequence("is UNSECURED", "start node1", "revoked token  leaver");
            assertThat(run(carol, "restore plan latest" + source)).contains("is UNSECURED");
        }
    }

    @Test
    void shouldReportTheTokensThatAPlainRestoreBringsBack() throws Exception {
        try (Lab lab = Lab.up(1, LabOption.DEBIAN_13)) {
            LabOperator bob = LabOperator.account(lab, directory, "bob");
            run(bob, "cluster create node1 --name prod --access secured --yes --package " + agent);

            assertThat(run(bob, "restore run --yes --repo SAFE/repo --key-file SAFE/backup.key " + firstBackup()))
                    .containsSubsequence("TOKENS RETURN", "active token   leaver", "active token   app");
        }
    }

    /** Returns the lost cluster's own backup, because one test adds another. */
    private static String firstBackup() throws IOException {
        try (Stream<Path> files = Files.list(safe.resolve("repo"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".tar.gz.enc"))
                    .sorted()
                    .findFirst()
                    .orElseThrow()
                    .replace(".tar.gz.enc", "");
        }
    }

    /** An empty cluster would respond with 401 or 404, and a later restore would drop acknowledged keys. */
    private static void assertServedWithoutLoss(RetryingApplication app, LabOperator operator, List<String> nodes)
            throws Exception {
        for (String node : nodes) {
            app.awaitServedBy(node);
        }
        List<String> acknowledged = app.acknowledgedKeys();
        assertThat(app.statuses()).contains("000").isSubsetOf("000", "200", "201", "503", "504");
        assertThat(operator.keys()).contains("app/before").containsAll(acknowledged);
    }

    private static RetryingApplication application(Lab lab, Path ca, List<String> nodes) {
        return new RetryingApplication(lab, ca, safe.resolve("app.header"), nodes);
    }

    private static String recoverWithKit(String more) {
        return "recover cluster --kit SAFE/prod.kit --passphrase-file SAFE/passphrase --yes --package " + agent + " "
                + more;
    }

    private static String jwtSecret(Lab lab, String node) throws Exception {
        return on(lab, node, "sed -n s/^RAFTKV_JWT_SECRET=//p /etc/raftkv/raftkv.env")
                .strip();
    }

    private static String on(Lab lab, String host, String command) throws Exception {
        return lab.require("exec", host, "bash", "-c", command);
    }

    private static String run(LabOperator operator, String line) throws Exception {
        return operator.succeed(arguments(line));
    }

    private static String[] arguments(String line) {
        return line.replace("SAFE", safe.toString()).strip().split(" ", -1);
    }
}
