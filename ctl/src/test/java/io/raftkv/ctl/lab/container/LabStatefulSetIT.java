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

/** Runs the commands of {@code runbooks/containers.md} on a kubelet, while a client writes. */
@Timeout(value = 25, unit = TimeUnit.MINUTES)
final class LabStatefulSetIT {
    private ContainerHost host;
    private SharedProcedures procedures;
    private PodCluster cluster;

    @BeforeEach
    void createCluster(@TempDir Path directory) throws Exception {
        host = new ContainerHost(directory, "kubernetes");
        procedures = new SharedProcedures(host);
        // Version 1.3 had the default update strategy.
        host.require("grep -v updateStrategy cluster.yaml | kubectl apply --filename -; stop_nodes");
        cluster = new PodCluster(host);
        cluster.assertServesAllWrites();
    }

    @AfterEach
    void removeCluster() throws Exception {
        host.close();
    }

    @Test
    @Tag("release-platforms")
    void shouldKeepTheQuorumThroughEveryUpdate() throws Exception {
        assertThat(host.requireFailure(1, "kubectl run unrestricted --image raftkv:local"))
                .contains("violates PodSecurity");
        assertSshCommandsPointToTheRunbook();
        cluster.assertKeepsQuorum(this::rollBackFailedUpdate);
        cluster.assertKeepsQuorum(this::updateWhileOnePodIsDown);
        cluster.assertKeepsQuorum(this::enableEtcdApi);
        renewCertificate();
        rotateSecrets();
    }

    @Test
    @Tag("weekly-platforms")
    void shouldUndoScaleAndRecoverFromLostVolumes() throws Exception {
        procedures.drillAndUndo();
        procedures.addNodes();
        cluster.assertServesAllWrites();
        procedures.removeNodes();
        procedures.replaceRemovedNode();
        loseOneVolume();
        loseTwoVolumes();
        loseNamespace();
        undoRestore();
        cluster.awaitBackup();
    }

    @Test
    @Tag("weekly-platforms")
    void shouldSurviveTheLossOfTwoVotersWithASpare() throws Exception {
        host.require(runbook("Add a spare") + "ctl cluster placement --swap-after 10s");

        // The quota keeps the controller from recreating the pods.
        host.require("kubectl create quota full --hard requests.cpu=1m; kubectl delete --now pod raftkv-1");
        host.await("ctl cluster placement --output json | jq --exit-status .swap.finished_ms");
        host.require("kubectl delete --now pod raftkv-2");
        cluster.awaitWrites();

        host.require("kubectl delete quota full; kubectl annotate statefulset/raftkv retry=now");
        cluster.assertServesAllWrites();
        host.require("ctl wait --for=healthy; ctl cluster placement --swap-after 5m; restart_nodes raftkv-3");
        assertThat(host.require("ctl status")).contains("voters 3").containsOnlyOnce("spare");
        cluster.awaitBackup();
    }

    private void assertSshCommandsPointToTheRunbook() throws Exception {
        for (String command : List.of(
                "replace raftkv-1",
                "node restart --all",
                "recover quorum",
                "restore run latest",
                "upgrade rollback",
                "config apply --set logging.level=debug",
                "etcd enable")) {
            Lab.Result refused = host.run("ctl " + command + " --yes");
            assertThat(refused.status()).as(command).isNotZero();
            assertThat(refused.output()).as(command).contains("runbook show containers");
        }
    }

    private void rollBackFailedUpdate() throws Exception {
        host.require("kubectl patch statefulset/raftkv --patch 'spec: {updateStrategy: {type: RollingUpdate}}'");
        procedures.failUpdateAtTheSecondNode();
        cluster.awaitWrites();
        procedures.rollBack();
    }

    private void updateWhileOnePodIsDown() throws Exception {
        String survivors = cluster.podIds("raftkv-1 raftkv-2");
        // The quota keeps the controller from recreating a node's pod, but admits the smaller tools pod.
        host.require("kubectl create quota full --hard requests.cpu=550m; kubectl delete pod raftkv-0");

        host.require(
                "sed -i 's/failureThreshold: 8/failureThreshold: 9/' cluster.yaml; kubectl apply --filename cluster.yaml");
        assertThat(host.requireFailure(1, "NODE_TIMEOUT=20 update_image raftkv:next"))
                .contains("raftkv-0 has not become ready");

        cluster.awaitWrites();
        assertThat(cluster.podIds("raftkv-1 raftkv-2")).isEqualTo(survivors);
        host.require("kubectl delete quota full; kubectl annotate statefulset/raftkv retry=now");
        cluster.assertServesAllWrites();
        host.require("ctl wait --for=healthy");
        procedures.upgrade();
        assertThat(host.require("grep image: {cluster,tools,backup}.yaml").lines())
                .hasSize(3)
                .allMatch(line -> line.endsWith("raftkv:next"));
    }

    private void enableEtcdApi() throws Exception {
        for (String section : List.of("Create the client CA", "Issue a client certificate")) {
            host.require(
                    ContainerHost.commands("runbooks/kubernetes.md", section).replace("/etc/kubernetes/pki", "~"));
        }
        host.require("""
    kubectl create configmap raftkv-etcd --from-file=ca.pem=$HOME/etcd/ca.crt
    sed -i 's/# RAFTKV_/RAFTKV_/' cluster.yaml
    kubectl apply --filename cluster.yaml
    """);
        // Two administrators restart nodes at the same time. Either one may be refused.
        host.require("restart_nodes raftkv-0 & restart_nodes raftkv-1 & wait");
        host.require(runbook("Restart nodes") + runbook("Enable the etcd API"));
        host.require("ctl token create kube-apiserver-etcd-client --certificate --read marker");

        assertThat(host.require("""
    ETCDCTL_API=3 etcdctl --endpoints https://raftkv-client:2379 --dial-timeout 20s --command-timeout 20s get marker \\
        --cacert ~/raftkv-secrets/ca/raftkv/ca.pem --cert ~/apiserver-etcd-client.crt --key ~/apiserver-etcd-client.key
    """)).endsWith("present");
    }

    private void renewCertificate() throws Exception {
        assertThat(host.requireFailure(1, "./create-secrets ~/other")).contains("already exist");
        host.require(runbook("Renew the certificate"));
        host.await("""
    for address in $(kubectl get pod --selector=app=raftkv --output 'jsonpath={..podIP}'); do
        served=$(openssl s_client -connect "$address:8080" 2>/dev/null | openssl x509 -noout -serial)
        test "$served" = "$(openssl x509 -noout -serial -in ~/raftkv-secrets/node.pem)"
    done
    """);
    }

    private void rotateSecrets() throws Exception {
        String oldBackup = procedures.backUp();
        host.require(runbook("Rotate the secrets"));
        cluster.assertServesAllWrites();
        cluster.awaitBackup();
        host.require("ctl backup verify " + oldBackup);
        assertThat(host.requireFailure(1, "./create-secrets ~/raftkv-secrets.*"))
                .contains("already exist");
    }

    private void loseOneVolume() throws Exception {
        cluster.loseVolumes(List.of("raftkv-2"));
        assertInitIsRefused();
        host.require("NODE=raftkv-2\n" + runbook("Replace a volume"));
        cluster.assertServesAllWrites();
    }

    private void loseTwoVolumes() throws Exception {
        List<String> replicated = cluster.acknowledged();
        // A linearizable read waits until the survivor has caught up.
        host.require("ctl kv get marker --context raftkv --endpoints https://raftkv-1.raftkv:8080");
        String clusterId = host.require(PodCluster.get("raftkv-1", "/version") + " | jq -r .cluster_id");
        String oldBackup = procedures.backUp();
        cluster.loseVolumes(List.of("raftkv-0", "raftkv-2"));
        cluster.allowLossExcept(replicated);
        assertInitIsRefused();
        host.requireFailure(8, "delete_volume raftkv-1");

        host.require("SURVIVOR=raftkv-1 CLUSTER_ID=" + clusterId + "\n" + runbook("Recover from quorum loss"));

        cluster.assertServesAllWrites();
        cluster.awaitBackup();
        host.require("OLD_BACKUP=" + oldBackup + "\n" + runbook("Retire the previous backups"));
    }

    private void loseNamespace() throws Exception {
        List<String> backedUp = cluster.awaitBackup();
        host.require("kubectl delete namespace store; kubectl create namespace store");
        cluster.allowLossExcept(backedUp);
        host.require("VOLUME=backup\n" + runbook("Recreate a lost namespace"));
        procedures.restore("latest");
        host.require(runbook("Replace the backup token"));
        cluster.awaitBackup();
        cluster.assertServesAllWrites();
    }

    private void undoRestore() throws Exception {
        String earlier = procedures.backUp();
        host.require("ctl kv put config/app later");
        List<String> backedUp = cluster.acknowledged();
        String current = procedures.backUp();

        procedures.restore(earlier);
        assertThat(host.require("ctl kv get config/app")).isEqualTo("good");
        cluster.awaitBackup();
        host.await("ctl backup prune --keep-daily 7 --yes");
        procedures.restore(current);

        assertThat(host.require("ctl kv get config/app")).isEqualTo("later");
        cluster.allowLossExcept(backedUp);
        cluster.assertServesAllWrites();
    }

    private void assertInitIsRefused() throws Exception {
        assertThat(host.requireFailure(
                        6, "ctl cluster init --yes --context raftkv --endpoints https://raftkv-0.raftkv:8080"))
                .contains("already a member");
    }
}
