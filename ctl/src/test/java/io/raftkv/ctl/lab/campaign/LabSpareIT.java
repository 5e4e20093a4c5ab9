package io.raftkv.ctl.lab.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.ctl.lab.Lab;
import io.raftkv.ctl.lab.LabOption;
import io.raftkv.ctl.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Powers off voters and zones, under a writer and with continuous backup. */
final class LabSpareIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @Test
    @Tag("release-hosts")
    void shouldPromoteTheSpareAutomaticallyAndLoseNoWrite() throws Exception {
        Path transcript = Path.of("target/spare.txt");
        Files.deleteIfExists(transcript);
        try (Lab lab = Lab.up(4, LabOption.WORKSTATION, LabOption.DATA_DISKS)) {
            Workstation workstation = new Workstation(lab, transcript);
            Deployment deployment = new Deployment(lab, workstation);
            deployment.create(/* withEtcdApi= */ false, /* aged= */ false);
            workstation.require("raftkvctl join node4 node4 --install --spare --zone c --yes");
            workstation.require("raftkvctl cluster placement --zone node1=a,node2=b,node3=c --swap-after 15s");
            DataModel model = new DataModel(workstation, false);
            long epoch = deployment.view().epoch();
            AnnouncedLoss noLoss = AnnouncedLoss.of(List.of(), epoch, epoch, 0);

            surviveARebootAndThenTheLossOfZoneC(workstation, deployment);
            model.verify(noLoss);
            deployment.powerOnAll();
            workstation.require("raftkvctl wait --for=caught-up --timeout 3m");

            ClusterView before = deployment.view();
            String lastSwap = lastSwapStatus(workstation).path("finished_ms").asText();
            deployment.powerOff(before.leader());
            Await.that(
                    "the spare has a vote",
                    TIMEOUT,
                    () -> !lastSwapStatus(workstation)
                            .path("finished_ms")
                            .asText(lastSwap)
                            .equals(lastSwap));
            workstation.require("raftkvctl health");
            assertThat(Finding.of(workstation, Finding.DOCTOR))
                    .extracting(Finding::code)
                    .contains("VOTER_SWAPPED");
            deployment.powerOff(before.membersExcept(before.leader()).get(0));
            model.verify(noLoss);

            deployment.powerOnAll();
            workstation.require("raftkvctl wait --for=caught-up --timeout 3m");
            workstation.require("raftkvctl wait --for=healthy --timeout 3m");
            Await.that(
                    "no finding is left",
                    TIMEOUT,
                    () -> Finding.of(workstation, "raftkvctl status").isEmpty());
            JsonNode status = workstation.queryJson("raftkvctl status");
            assertThat(status.path("voters").asInt()).isEqualTo(3);
            assertThat(status.path("placement").path("spares")).hasSize(1);
            model.verify(noLoss);
            new BackupCheck(workstation, model).verify(new Random(1));
        }
    }

    @Test
    @Tag("weekly-hosts")
    void shouldKeepLeadershipOffABrokenLinkAndNameTheLink() throws Exception {
        try (Lab lab = Lab.up(5, LabOption.WORKSTATION, LabOption.DATA_DISKS)) {
            Workstation workstation = new Workstation(lab, Path.of("target/spare-link.txt"));
            Deployment deployment = new Deployment(lab, workstation);
            deployment.create(/* withEtcdApi= */ false, /* aged= */ false);
            workstation.require("raftkvctl join node4 node4 --install --spare --zone c --yes");
            workstation.require("raftkvctl leader transfer --to node1");
            workstation.require("raftkvctl cluster placement --zone node1=a,node2=b,node3=c --leader-zone b");
            lab.require("partition", "node2", "node3");
            awaitOutput(workstation, "status", "no recent contact with node3");
            workstation.require("raftkvctl cluster placement --swap-after 2s");
            workstation.require("raftkvctl doctor");
            assertThat(deployment.view().leader()).isEqualTo("node1");

            workstation.require("raftkvctl leader transfer --to node2");
            awaitOutput(workstation, "status", "node3: is running, but has no contact with the leader node2");
            assertThat(workstation.run("raftkvctl doctor").output())
                    .contains("VOTER_SWAPPED", "the leader can reach this node's Raft address")
                    .doesNotContain("election", "repair node3");

            lab.require("heal");
            workstation.require("raftkvctl wait --for=caught-up");
            workstation.require("raftkvctl replace node1 node5 node5 --yes");
            awaitOutput(workstation, "cluster placement", "node5 voter a");
        }
    }

    private static void awaitOutput(Workstation workstation, String command, String text) throws Exception {
        Await.that(
                command + " prints " + text,
                TIMEOUT,
                () -> workstation
                        .run("raftkvctl " + command)
                        .output()
                        .replaceAll("\\s+", " ")
                        .contains(text));
    }

    /** Only reads the cluster's state, so no command helps the cluster. */
    private static void surviveARebootAndThenTheLossOfZoneC(Workstation workstation, Deployment deployment)
            throws Exception {
        deployment.powerOff("node2");
        Await.that(
                "the spare has the vote of zone b",
                TIMEOUT,
                () -> lastSwapStatus(workstation).has("finished_ms"));
        assertThat(Finding.of(workstation, Finding.DOCTOR))
                .extracting(Finding::code)
                .contains("VOTERS_NOT_SPREAD");
        deployment.powerOnAll();
        Await.that("zone b has its vote again", TIMEOUT, () -> {
            JsonNode swap = lastSwapStatus(workstation);
            return swap.path("spare").asText().equals("node2") && swap.has("finished_ms");
        });
        deployment.powerOff("node3");
        deployment.powerOff("node4");
    }

    private static JsonNode lastSwapStatus(Workstation workstation) throws Exception {
        return workstation.queryJson("raftkvctl status").path("placement").path("swap");
    }
}
