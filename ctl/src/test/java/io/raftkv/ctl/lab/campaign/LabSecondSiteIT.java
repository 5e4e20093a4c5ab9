package io.raftkv.ctl.lab.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.lab.Lab;
import io.raftkv.ctl.lab.LabOption;
import io.raftkv.ctl.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs every command block of the second-site runbook, in order, on a secured cluster. */
@Tag("release-hosts")
final class LabSecondSiteIT {
    private static final List<String> FIRST_SITE = List.of("node1", "node2", "node3");
    private static final List<String> SECOND_SITE = List.of("node4", "node5", "node6");
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final Queue<String> blocks = new ArrayDeque<>();
    private Deployment deployment;
    private Workstation workstation;

    @Test
    void shouldFailOverFenceTheReturningSiteAndFailBack() throws Exception {
        Pattern.compile("```bash\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of("../runbooks/second-site.md")))
                .results()
                .forEach(block -> blocks.add(block.group(1)));
        Path transcript = Path.of("target/second-site.txt");
        Files.deleteIfExists(transcript);
        try (Lab lab = Lab.up(Deployment.HOSTS.size(), LabOption.WORKSTATION, LabOption.DATA_DISKS)) {
            workstation = new Workstation(lab, transcript);
            deployment = new Deployment(lab, workstation);
            deployment.createCluster();
            String setup = blocks.remove();
            run(setup);

            loseFirstSite();
            failOver();
            String doctor = blocks.remove().strip();
            returnWithLinkDown(doctor);
            returnWithLinkUp(doctor);
            failBack();

            run(setup.lines().findFirst().orElseThrow());
            assertThat(keysOn("node4")).containsExactly("app/after-failover", "app/replicated");
            assertThat(Finding.of(workstation, "raftkvctl status")).isEmpty();
            assertThat(blocks).as("the blocks that were not run").isEmpty();
        }
    }

    /** Only node6 receives the last replicated write, so nodes that joined earlier have to rejoin through node6. */
    private void loseFirstSite() throws Exception {
        isolateFirstSiteFrom(List.of("node4", "node5"));
        assertThat(put("node1", "replicated")).endsWith("201");
        assertThat(keysOn("node6")).containsExactly("app/replicated");
        isolateFirstSiteFrom(SECOND_SITE);
        assertThat(put("node1", "not-replicated")).endsWith("201");
        assertThat(workstation.run(blocks.element()).output()).contains("does not need recovery");

        for (String host : FIRST_SITE) {
            deployment.powerOff(host);
        }
        isolateFirstSiteFrom(List.of(Workstation.HOST));
    }

    private void failOver() throws Exception {
        CommandResult plan = workstation.require(blocks.remove());
        assertThat(plan.output()).contains("LOST:", "SPLIT BRAIN RISK");
        String consent = "(--accept-data-loss=\\S+)";
        run(blocks.remove().replaceFirst(consent, plan.find(consent).orElseThrow()));

        assertThat(deployment.view().members()).isEqualTo(SECOND_SITE);
        assertThat(put("node4", "after-failover")).endsWith("201");
        assertThat(keysOn("node5")).containsExactly("app/after-failover", "app/replicated");
    }

    private void returnWithLinkDown(String doctor) throws Exception {
        deployment.lab().require("heal");
        isolateFirstSiteFrom(SECOND_SITE);
        deployment.powerOnAll();
        for (String host : FIRST_SITE) {
            Await.that(
                    host + " accepts writes",
                    TIMEOUT,
                    () -> put(host, "split-brain").matches("(?s).*20[014]"));
        }
        assertThat(formerMembers(doctor)).hasSize(FIRST_SITE.size()).allMatch(Finding::failure);

        deployment.lab().require("exec", "node3", blocks.remove());
    }

    /** The link returns while node1 and node2 have a quorum. Afterward, node3 starts with the link up. */
    private void returnWithLinkUp(String doctor) throws Exception {
        deployment.lab().require("heal");
        deployment.lab().require("exec", "node3", "systemctl start --no-block raftkv");
        for (String host : FIRST_SITE) {
            Await.that(
                    host + " is fenced", TIMEOUT, () -> put(host, "split-brain").contains("SUPERSEDED"));
        }
        assertThat(formerMembers(doctor)).hasSize(FIRST_SITE.size()).noneMatch(Finding::failure);
    }

    private void failBack() throws Exception {
        run(blocks.remove());
        run(blocks.remove());

        assertThat(deployment.view().members()).isEqualTo(FIRST_SITE);
        for (String host : FIRST_SITE) {
            assertThat(keysOn(host)).containsExactly("app/after-failover", "app/replicated");
            deployment.lab().require("exec", host, "systemctl is-enabled raftkv");
        }
    }

    private void run(String block) throws Exception {
        for (String command : block.lines().toList()) {
            workstation.require(command.startsWith("raftkvctl wait") ? command : command + " --yes");
        }
    }

    private void isolateFirstSiteFrom(List<String> hosts) throws Exception {
        workstation.note(deployment.lab().require("partition", String.join(",", FIRST_SITE), String.join(",", hosts)));
    }

    private List<Finding> formerMembers(String doctor) throws Exception {
        return Finding.of(workstation, doctor).stream()
                .filter(finding -> finding.code().equals("FORMER_MEMBER"))
                .toList();
    }

    /** Returns the response body, followed by the HTTP status. */
    private String put(String host, String key) throws Exception {
        return workstation.query("curl -s -m 10 -w '%{http_code}' --cacert .config/raftkvctl/ca/lab/ca.pem"
                + " -H @<(echo Authorization: Bearer $(<app.token)) -X PUT -d 1 https://" + host + ":8080/keys/app/"
                + key);
    }

    private List<String> keysOn(String host) throws Exception {
        return workstation
                .require("raftkvctl kv list app/ -o name --ca .config/raftkvctl/ca/lab/ca.pem --token-file app.token"
                        + " --endpoints https://" + host + ":8080")
                .output()
                .lines()
                .toList();
    }
}
