package io.raftkv.ctl.lab.campaign;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.ctl.lab.Lab;
import io.raftkv.ctl.lab.LabOption;
import io.raftkv.ctl.testing.Await;
import io.raftkv.released.ReleasedAgent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Upgrades a secured cluster that the latest release built, and rolls it back. The cluster has zones, a spare, clients
 * and continuous backup. A voter fails under each version, so each must use the records that the other one wrote.
 */
@Tag("release-hosts")
final class LabReleaseUpgradeIT {
    private static final ReleasedAgent RELEASE = ReleasedAgent.latest();
    private static final List<String> MEMBERS = List.of("node1", "node2", "node3", "node4");
    private static final Duration SWAP_TIMEOUT = Duration.ofMinutes(3);

    private Workstation workstation;
    private Deployment deployment;
    private DataModel model;
    private AnnouncedLoss noLoss;
    private long startMillis;

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void shouldLoseNoWriteLockOrBackupThroughUpgradeAndRollback() throws Exception {
        Path transcript = Path.of("target/release-upgrade.txt");
        Files.deleteIfExists(transcript);
        try (Lab lab = Lab.up(RELEASE, MEMBERS.size(), LabOption.WORKSTATION, LabOption.DATA_DISKS)) {
            workstation = new Workstation(lab, transcript);
            deployment = new Deployment(lab, workstation, RELEASE.debianPackage());
            createCluster();
            assertThat(versions()).containsOnly(RELEASE.version());

            installOnWorkstation(Lab.built("raftkv-agent_*_amd64.deb"), Lab.built("raftkvctl_*_all.deb"));
            workstation.require("raftkvctl upgrade run --package agent.deb --yes");
            assertThat(versions()).doesNotContain(RELEASE.version());
            deployment.powerOff("node2");
            awaitPromotionOf("node4");
            deployment.powerOnAll();
            awaitPromotionOf("node2"); // The leader restores the spread over zones.
            verifyCluster();

            workstation.require("raftkvctl upgrade rollback --yes");
            installOnWorkstation(RELEASE.debianPackage(), RELEASE.ctlDebianPackage());
            assertThat(versions()).containsOnly(RELEASE.version());
            String spare = status().path("placement").path("spares").path(0).asText();
            deployment.powerOff("node1");
            awaitPromotionOf(spare);
            deployment.powerOnAll();
            verifyCluster();
        }
    }

    private void createCluster() throws Exception {
        startMillis = System.currentTimeMillis();
        deployment.create(/* withEtcdApi= */ true, /* aged= */ false);
        workstation.require("raftkvctl join node4 node4 --install --spare --zone c --yes");
        workstation.require("raftkvctl cluster placement --zone node1=a,node2=b,node3=c --swap-after 15s");
        model = new DataModel(workstation, /* withEtcdApi= */ true);
        long epoch = deployment.view().epoch();
        noLoss = AnnouncedLoss.of(List.of(), epoch, epoch, 0);
    }

    /** The package of raftkvctl also restarts the continuous backup. */
    private void installOnWorkstation(Path agentPackage, Path ctlPackage) throws Exception {
        Files.copy(agentPackage, workstation.file("/root/agent.deb"), REPLACE_EXISTING);
        Files.copy(ctlPackage, workstation.file("/root/ctl.deb"), REPLACE_EXISTING);
        workstation.require("dpkg --install agent.deb ctl.deb");
    }

    private List<String> versions() throws Exception {
        List<String> versions = status().path("nodes").findValuesAsText("version");
        assertThat(versions).hasSameSizeAs(MEMBERS);
        return versions;
    }

    private void awaitPromotionOf(String spare) throws Exception {
        Await.that(spare + " is promoted", SWAP_TIMEOUT, () -> {
            JsonNode swap = status().path("placement").path("swap");
            return swap.path("spare").asText().equals(spare) && swap.has("finished_ms");
        });
    }

    private void verifyCluster() throws Exception {
        workstation.require("raftkvctl wait --for=caught-up --timeout 3m");
        workstation.require("raftkvctl wait --for=healthy --timeout 3m");
        JsonNode status = status();
        assertThat(status.path("voters").asInt()).isEqualTo(Deployment.SIZE);
        assertThat(status.path("placement").path("spares")).hasSize(1);
        model.verify(noLoss);
        new LockCheck(workstation).verify(startMillis, noLoss);
        new BackupCheck(workstation, model).verify(new Random(1));
    }

    private JsonNode status() throws Exception {
        return workstation.queryJson("raftkvctl status");
    }
}
