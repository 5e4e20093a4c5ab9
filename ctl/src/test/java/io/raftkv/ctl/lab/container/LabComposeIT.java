package io.raftkv.ctl.lab.container;

import static io.raftkv.ctl.lab.container.ContainerHost.runbook;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.OpenPorts;
import io.raftkv.util.ShellCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the image and the commands of {@code runbooks/containers.md} with Docker Compose. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("release-platforms")
final class LabComposeIT {
    private ContainerHost host;
    private SharedProcedures procedures;

    @BeforeEach
    void startPodman(@TempDir Path directory) throws Exception {
        host = new ContainerHost(directory, "compose");
        procedures = new SharedProcedures(host);
    }

    @AfterEach
    void removeContainers() throws Exception {
        host.close();
    }

    @Test
    void shouldInitializeOnlyOnceUndoChangesAndKeepQuorumDuringRestarts() throws Exception {
        createCluster();
        assertThat(host.requireFailure(6, "ctl cluster init --yes")).contains("already a member");
        assertThat(host.require("podman port --all | grep -e '->'").lines())
                .hasSize(3)
                .allMatch(port -> port.contains("-> 127.0.0.1:"));
        assertThat(host.requireFailure(1, "in_container raftkv-0 touch /var/tmp/file"))
                .contains("Read-only");
        host.require("in_container raftkv-0 sh -c 'grep -q -e \"-Xmx256[m]\" /proc/[0-9]*/cmdline'");
        host.require("in_container raftkv-0 sh -c 'grep -qs \"raftkv-agent-.*[.]aot\" /proc/[0-9]*/maps'");
        assertThat(host.require("in_container backup cat /proc/1/comm")).isEqualTo("tini");
        host.await("podman healthcheck run raftkv-raftkv-0-1");

        assertThat(host.require("nodes").lines()).containsExactlyElementsOf(PodCluster.NODES);

        procedures.drillAndUndo();

        host.require("docker compose stop raftkv-1");
        assertThat(host.requireFailure(1, "NODE_TIMEOUT=1 restart_nodes raftkv-2"))
                .contains("raftkv-2 was not restarted");
        host.await("in_container raftkv-0 raftkv-probe ready; in_container raftkv-2 raftkv-probe ready");
        assertThat(host.require("restart_nodes raftkv-2 raftkv-1"))
                .containsSubsequence("restarting raftkv-1", "restarting raftkv-2");
    }

    @Test
    void shouldRollBackUpgradeScaleAndRestore() throws Exception {
        createCluster();
        procedures.failUpdateAtTheSecondNode();
        String oldContainer = host.require("docker compose ps --quiet raftkv-0");
        host.require("start_nodes; curl --fail --request PUT --data good http://127.0.0.1:8080/keys/word");
        assertThat(host.require("docker compose ps --quiet raftkv-0")).isEqualTo(oldContainer);
        procedures.rollBack();
        procedures.upgrade();

        String backup = procedures.backUp();
        procedures.addNodes();
        host.require("ctl kv put word bad");
        assertThat(host.requireFailure(1, "keep_only raftkv-0")).contains("Run stop_nodes first");
        procedures.restore(backup);
        assertThat(host.require("curl --silent http://127.0.0.1:8084/keys/word"))
                .isEqualTo("good");
        procedures.removeNodes();
        procedures.replaceRemovedNode();
        exchangeAddresses();

        String leader = host.require("ctl leader show --output name");
        assertThat(host.require("docker compose stop " + leader + "; logs " + leader + " --tail 100"))
                .containsIgnoringCase("transfer");
    }

    @Test
    void shouldKeepTheStandaloneNodesEpochWhenItsContainerIsRecreated() throws Exception {
        String run = ContainerHost.commands("agent/docs/deployment.md", "Containers")
                .replace("packaging/container/build", "");
        List<String> identities = new ArrayList<>();
        for (int container = 0; container < 2; container++) {
            host.require(run);
            host.await("docker exec raftkv raftkv-probe ready");
            identities.add(
                    host.require(
                            "docker exec raftkv grep -e node_id -e cluster_id -e '\"epoch' /var/lib/raftkv/data/raft/identity"));
            host.require("docker rm --force raftkv");
        }
        assertThat(identities.get(1)).contains("epoch").isEqualTo(identities.get(0));
    }

    @Test
    void shouldAdmitClientsWithoutCredentialsOnlyOnRequest() throws Exception {
        assertThat(host.requireFailure(1, "docker run --rm raftkv:local")).contains("server.http_addr=0.0.0.0:8080");

        host.require(ContainerHost.commands("agent/docs/deployment.md", "Containers")
                .replace("packaging/container/build", ""));
        assertThat(openPorts("raftkv")).containsExactly(8080);

        host.require(
                "docker run --detach --name secured --env RAFTKV_AUTH__ENABLED=true --env RAFTKV_JWT_SECRET="
                        + "s".repeat(32)
                        + " --env RAFTKV_RAFT__ENABLED=true --env RAFTKV_RAFT__BOOTSTRAP=true --env RAFTKV_RAFT__RAFT_ADDR=127.0.0.1:7000 raftkv:local");
        assertThat(openPorts("secured")).isEmpty();
    }

    private List<Integer> openPorts(String container) throws Exception {
        host.await("docker exec " + container + " raftkv-probe ready");
        return OpenPorts.of(
                script -> host.require("docker exec " + container + " sh -c " + ShellCommand.quote(script)),
                host.require("podman inspect --format '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' "
                        + container),
                host::require);
    }

    private void createCluster() throws Exception {
        // Any UID and GID must work, even on new volumes.
        host.require("sed -i 's/^  read_only: true/&\\n  user: \"1234:5678\"/' compose.yaml");
        host.require(runbook("Create a cluster with Compose"));
        host.await("ctl backup verify latest");
        host.require("ctl wait --for=healthy --timeout 3m");
    }

    private void exchangeAddresses() throws Exception {
        host.require("""
    address() { podman inspect --format '{{.NetworkSettings.Networks.raftkv_default.IPAddress}}' raftkv-raftkv-$1-1; }
    addresses=([1]=$(address 2) [2]=$(address 1))
    podman stop --time 0 raftkv-raftkv-{1,2}-1
    for node in 1 2; do
        podman network disconnect raftkv_default raftkv-raftkv-$node-1
        podman network connect --alias raftkv-$node --ip "${addresses[node]}" raftkv_default raftkv-raftkv-$node-1
        podman start raftkv-raftkv-$node-1
        test "$(address $node)" = "${addresses[node]}"
    done
    ctl wait --for=healthy --timeout 3m
    """);
    }
}
