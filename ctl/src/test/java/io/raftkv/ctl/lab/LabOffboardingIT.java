package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.it.cluster.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Alice offboards Bob, who created the cluster, while an application keeps writing. */
@Tag("weekly-hosts")
final class LabOffboardingIT {
    /** Rereads its files for each request, and tries the next node only if a node is restarting. */
    private static final String APPLICATION = """
            cd "$0"
            while :; do
              for node in $(yes node1 node2 node3 | head -20); do
                result=$(curl -s -m 20 -o /dev/null -w '%{http_code}/%{exitcode}' --cacert app.pem -X PUT -d 1 \\
                  -H @<(echo "Authorization: Bearer $(<app.token)") "https://$node:8080/keys/billing/k")
                sleep 0.3
                case $result in 503/0 | 000/7 | 000/35 | 000/52 | 000/55 | 000/56) ;; *) break ;; esac
              done
              echo "$result"
            done
            """;

    private static final String SCHEDULE = "backup-main@ops-3f9a0c";
    private static final String OFFBOARD = "access offboard bob --kit ~/new.kit --passphrase-file ~/new.pass --yes";

    @TempDir
    private Path directory;

    private Lab lab;
    private LabOperator alice;
    private LabOperator bob;

    @Test
    void shouldLockOutEveryCredentialOfTheLeaverWithoutFailingARequest() throws Exception {
        try (Lab started = Lab.up(3, LabOption.DEBIAN_13)) {
            lab = started;
            setUpTeam();
            assertThat(leaverStatuses()).containsOnly("200");
            assertThat(connectToRaftPort("node.pem")).doesNotContain("alert");

            Process application = lab.start(
                    directory.resolve("app.log"), "exec", "lan", "bash", "-c", APPLICATION, directory.toString());
            try {
                awaitRequests();
                assertThat(alice.expect(ExitCode.PARTIAL, line(OFFBOARD)))
                        .contains("NOT finished", "through relay", "SSH and sudo");
                deliver("alice/offboarding/lab+bob/billing.token", "app.token");
                deliver("alice/ca/lab/ca.pem", "app.pem");
                awaitRequests();
                assertThat(alice.succeed(line(OFFBOARD + " --finish"))).contains("is finished");
                awaitRequests();
            } finally {
                Lab.kill(application);
            }

            assertThat(Files.readAllLines(directory.resolve("app.log"))).isSubsetOf("200/0", "201/0");
            assertThat(leaverStatuses()).containsOnly("401");
            assertThat(connectToRaftPort("node.pem")).contains("alert");
            bob.expect(ExitCode.KEY_NEEDED, line("backup verify latest --read-data"));
            bob.expect(ExitCode.KEY_NEEDED, line("kit show ~/new.kit --passphrase-file ~/old.pass"));
            assertThat(statuses("alice/offboarding/lab+bob/" + SCHEDULE + ".token"))
                    .containsOnly("200");
            LabOperator carol = LabOperator.account(lab, directory, "carol");
            carol.succeed(line("kit import ~/new.kit --passphrase-file ~/new.pass"));
            carol.succeed(line("backup verify latest --read-data"));
        }
    }

    private void setUpTeam() throws Exception {
        alice = LabOperator.account(lab, directory, "alice");
        bob = LabOperator.account(lab, directory, "bob");
        Files.writeString(directory.resolve("old.pass"), "the old passphrase");
        Files.writeString(directory.resolve("new.pass"), "the new passphrase");
        bob.succeed(line("cluster create node1 node2 node3 --name lab --access secured --yes --package "
                + Lab.built("raftkv-agent_*_amd64.deb")));
        bob.succeed(line("repo init ~/repo --name main --encrypt --key-file ~/bob/backup.key"));
        bob.succeed(line("kit create ~/old.kit --passphrase-file ~/old.pass"));
        alice.succeed(line("kit import ~/old.kit --passphrase-file ~/old.pass"));
        alice.succeed(line("login --host node1"));
        alice.succeed(line("token create " + SCHEDULE + " --role backup --out ~/schedule.token"));
        bob.succeed(line("token create billing --write billing/ --out ~/billing.token"));
        bob.succeed(line("token create relay --role admin --out ~/relay.token"));
        bob.succeed(line("token create spare --role admin --out ~/spare.token --token-file ~/relay.token"));
        bob.succeed(line("token revoke relay --yes"));
        Files.writeString(
                directory.resolve("jwt"), lab.require("exec", "node1", "raftkv-agent token operations --role admin"));
        Files.writeString(directory.resolve("node.pem"), lab.require("exec", "node2", "cat /etc/raftkv/tls/node.pem"));
        deliver("billing.token", "app.token");
        deliver("bob/ca/lab/ca.pem", "app.pem");
    }

    /** Splits a command line in which {@code ~} stands for the test's directory. */
    private String[] line(String text) {
        return Stream.of(text.split(" "))
                .map(word -> word.replaceFirst("^~", directory.toString()))
                .toArray(String[]::new);
    }

    private void deliver(String from, String to) throws IOException {
        Files.move(
                Files.copy(directory.resolve(from), directory.resolve(to + ".new")),
                directory.resolve(to),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private void awaitRequests() throws Exception {
        Path log = directory.resolve("app.log");
        int before = Files.readAllLines(log).size();
        Await.that(
                "the application sends requests",
                Duration.ofMinutes(1),
                () -> Files.readAllLines(log).size() > before + 1);
    }

    private List<String> leaverStatuses() throws Exception {
        return statuses("bob/tokens/lab billing.token spare.token schedule.token jwt");
    }

    /** Returns each node's response status for each token file. */
    private List<String> statuses(String files) throws Exception {
        return lab.require(
                        "exec",
                        "lan",
                        "cd " + directory + "; for file in " + files + "; do for node in node1 node2 node3; do"
                                + " curl -s -m 20 -o /dev/null -w '%{http_code}\\n' --cacert app.pem"
                                + " -H @<(echo \"Authorization: Bearer $(<$file)\") https://$node:8080/whoami;"
                                + " done; done")
                .lines()
                .toList();
    }

    /** Performs a TLS 1.2 handshake, in which a rejected client certificate causes an alert before it completes. */
    private String connectToRaftPort(String certificate) throws Exception {
        String output = lab.run(
                        "exec",
                        "lan",
                        "timeout 20 openssl s_client -tls1_2 -connect node1:7000 -cert "
                                + directory.resolve(certificate) + " </dev/null")
                .output();
        assertThat(output).contains("Server certificate");
        return output;
    }
}
