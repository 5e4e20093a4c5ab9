package io.raftkv.ctl.lab.container;

import static io.raftkv.ctl.lab.container.ContainerHost.runbook;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.lab.Lab;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the procedures of {@code runbooks/containers.md}. The transcript is in {@code ctl/target/containers.log}. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class LabContainersIT {
    private ContainerHost host;
    private PodCluster cluster;

    @BeforeEach
    void createCluster(@TempDir Path home) throws Exception {
        host = new ContainerHost(home, "kubernetes", ContainerHost.SCRIPTS);
        cluster = new PodCluster(host);
    }

    @AfterEach
    void removeContainers() throws Exception {
        host.close();
    }

    @Test
    void shouldInitializeOnceServeAndBackUp() throws Exception {
        cluster.assertServesAllWrites();
        assertInitIsRefused();
        host.require("podman exec raftkv-0 sh -c 'grep -q -e -Xmx256m /proc/$(pgrep java)/cmdline'");
        assertThat(host.require("podman exec raftkv-backup cat /proc/1/comm")).isEqualTo("tini");
        host.await("ctl restore run latest --data-dir /tmp/new --yes");
    }

    @Test
    @Tag("release-containers")
    void shouldSurviveExchangedAddressesAnUpdateAndLostVolumes() throws Exception {
        cluster.assertServesAllWrites();
        assertSshCommandsPointToTheRunbook();
        exchangeAddresses();
        updateImage();
        loseOneVolume();
        loseTwoVolumes();
        loseAllVolumes();
        cluster.awaitBackup();
    }

    private void assertSshCommandsPointToTheRunbook() throws Exception {
        for (String command : List.of(
                "replace raftkv-1",
                "node restart --all",
                "recover quorum",
                "restore run latest",
                "upgrade rollback",
                "config apply --set log.level=debug")) {
            Lab.Ended refused = host.run("ctl " + command + " --yes");
            assertThat(refused.status()).as(command).isNotZero();
            assertThat(refused.output()).as(command).contains("SSH", "runbook show containers");
        }
    }

    private void exchangeAddresses() throws Exception {
        host.require("""
    address() { podman inspect --format '{{.NetworkSettings.Networks.pods.IPAddress}}' "$1"; }
    first=$(address raftkv-1) second=$(address raftkv-2)
    podman rm --force --time 0 raftkv-1 raftkv-2
    kubectl start-pod raftkv-1 --ip="$second"
    kubectl start-pod raftkv-2 --ip="$first"
    """);
        for (String node : PodCluster.NODES) {
            host.await("ctl kv get marker --context raftkv --endpoints https://" + node + ".raftkv:8080");
        }
        cluster.assertServesAllWrites();
    }

    private void updateImage() throws Exception {
        host.buildNextImage();
        host.require("ctl wait --for=healthy");
        String leader = host.require("ctl leader show --output name");
        host.require("podman logs --follow --tail 0 " + leader + " >~/leader.log 2>&1 &");

        host.require(runbook("Upgrade"));

        assertThat(host.require("cat ~/leader.log")).containsIgnoringCase("transfer");
        for (String node : PodCluster.NODES) {
            assertThat(host.require("podman exec " + node + " printenv RELEASE"))
                    .isEqualTo("next");
        }
        cluster.assertServesAllWrites();
    }

    private void loseOneVolume() throws Exception {
        cluster.loseVolumes(List.of("raftkv-2"));
        assertInitIsRefused();
        host.require(runbook("Replace a lost volume"));
        cluster.assertServesAllWrites();
    }

    private void loseTwoVolumes() throws Exception {
        List<String> replicated = cluster.acknowledged();
        host.require(
                "ctl kv get marker --context raftkv --endpoints https://raftkv-1.raftkv:8080"); // A linearizable read
        // catches up.
        String clusterId = host.require(PodCluster.get("raftkv-1", "/version") + " | jq -r .cluster_id");
        cluster.loseVolumes(List.of("raftkv-0", "raftkv-2"));
        cluster.allowLossExcept(replicated);
        assertInitIsRefused();
        host.require("CLUSTER_ID=" + clusterId + "\n" + runbook("Recover from quorum loss"));
        cluster.assertServesAllWrites();
        cluster.awaitBackup();
        host.require(
                "OLD_BACKUP=$(ctl backup list --output name | tail -n 1)\n" + runbook("Retire the previous backups"));
    }

    private void loseAllVolumes() throws Exception {
        List<String> backedUp = cluster.awaitBackup();
        cluster.loseVolumes(PodCluster.NODES);
        cluster.allowLossExcept(backedUp);
        host.require(runbook("Restore a backup"));
        cluster.assertServesAllWrites();
    }

    private void assertInitIsRefused() throws Exception {
        Lab.Ended refused =
                host.run("ctl cluster init --yes --context raftkv --endpoints https://raftkv-0.raftkv:8080");
        assertThat(refused.output()).contains("already a member");
        assertThat(refused.status()).isEqualTo(6);
    }
}
