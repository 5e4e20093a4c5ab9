package io.raftkv.ctl.lab.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.lab.Lab;
import io.raftkv.ctl.lab.LabOption;
import io.raftkv.ctl.programs.InstalledPrograms;
import io.raftkv.ctl.testing.Await;
import io.raftkv.tls.TestAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A Kubernetes control plane on the workstation loses all of its RaftKV hosts. */
@Tag("weekly-hosts")
final class LabKubernetesIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private Workstation workstation;

    @Test
    void shouldBringBackTheControlPlaneOnNewHostsFromTheKit() throws Exception {
        Path transcript = Path.of("target/kubernetes-recovery.txt");
        Files.deleteIfExists(transcript);
        try (Lab lab = Lab.up(Deployment.HOSTS.size(), LabOption.WORKSTATION, LabOption.DATA_DISKS)) {
            workstation = new Workstation(lab, transcript);
            Deployment deployment = new Deployment(lab, workstation);
            deployment.createCluster();
            deployment.enableEtcdApi("--write /registry/ --write compact_rev_key");
            installKubernetes();
            startControlPlane();
            deploy("shop");
            String uids = uidsIn("shop");
            workstation.require("raftkvctl repo init /srv/repo --name main && raftkvctl backup create");
            workstation.require("raftkvctl kit create lab.kit --passphrase-file passphrase");

            for (String host : deployment.view().members()) {
                deployment.powerOff(host);
            }
            workstation.require("systemctl kill --signal KILL kube-apiserver kube-controller-manager");
            workstation.require(
                    "raftkvctl recover cluster node4 node5 node6 --kit lab.kit --passphrase-file passphrase --package agent.deb --yes");
            startControlPlane();

            deploy("after");
            assertThat(uidsIn("shop")).isEqualTo(uids);
        }
    }

    private void installKubernetes() throws Exception {
        for (String program : List.of("kube-apiserver", "kube-controller-manager", "kubectl")) {
            workstation.install(InstalledPrograms.KUBERNETES.resolve(program));
        }
        TestAuthority ca = TestAuthority.named("kubernetes");
        Files.writeString(workstation.file("/root/kube-ca.pem"), ca.pem());
        Files.writeString(
                workstation.file("/root/kube.pem"), ca.server("127.0.0.1").pem());
        Files.writeString(workstation.file("/root/tokens.csv"), "test-token,admin,1,system:masters\n");
        Files.writeString(
                Files.createDirectories(workstation.file("/root/.kube")).resolve("config"), """
                clusters: [{name: test, cluster: {server: "https://127.0.0.1:6443", certificate-authority: /root/kube-ca.pem}}]
                users: [{name: test, user: {token: test-token}}]
                contexts: [{name: test, context: {cluster: test, user: test}}]
                current-context: test
                """);
    }

    /** Uses the endpoints and the CA that {@code etcd status} prints. */
    private void startControlPlane() throws Exception {
        workstation.require("""
                systemd-run --collect --same-dir --unit kube-apiserver kube-apiserver \
                $(raftkvctl etcd status | grep -E -- '--etcd-(servers|cafile)=') \
                --etcd-certfile=etcd-app.pem --etcd-keyfile=etcd-app.pem \
                --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --endpoint-reconciler-type=none \
                --service-cluster-ip-range=127.1.0.0/24 --tls-cert-file=kube.pem --tls-private-key-file=kube.pem \
                --token-auth-file=tokens.csv --service-account-issuer=https://127.0.0.1 \
                --service-account-key-file=kube.pem --service-account-signing-key-file=kube.pem""");
        Await.that(
                "the API server is ready",
                TIMEOUT,
                () -> workstation.query("kubectl get --raw /readyz").equals("ok"));
        workstation.require("""
                systemd-run --collect --unit kube-controller-manager kube-controller-manager --kubeconfig=/root/.kube/config \
                --secure-port=0 --leader-elect=false --controllers=deployment,replicaset,serviceaccount,garbagecollector""");
    }

    private void deploy(String namespace) throws Exception {
        workstation.require("kubectl create namespace %1$s && kubectl create -n %1$s deployment web --image=web"
                .formatted(namespace));
        Await.that(
                namespace + " has a pod",
                TIMEOUT,
                () -> workstation
                        .query("kubectl get pods -o name -n " + namespace)
                        .contains("pod/web"));
    }

    private String uidsIn(String namespace) throws Exception {
        String uids = workstation.query("kubectl get all,serviceaccounts -o jsonpath={..metadata.uid} -n " + namespace);
        assertThat(uids).isNotBlank();
        return uids;
    }
}
