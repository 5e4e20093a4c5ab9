package io.raftkv.ctl.programs;

import static io.raftkv.ctl.programs.KubernetesGuide.migrationScript;
import static io.raftkv.ctl.programs.KubernetesGuide.script;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import io.raftkv.tls.IssuedCertificate;
import io.raftkv.tls.TestAuthority;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs the Kubernetes guides' code blocks with the real kubeadm, etcd and API server. {@code script} and
 * {@code migrationScript} return the commands under a heading of {@code runbooks/kubernetes.md} and
 * {@code runbooks/kubernetes-migration.md}.
 */
@Tag("release-programs")
final class KubeadmIT {
    private static final String WITHOUT_KUBELET =
            " --skip-phases=preflight,wait-control-plane,mark-control-plane,kubelet-finalize,addon";
    /** Creates the node and the mirror pod, from which kubeadm reads the API server's address. */
    private static final String REGISTER_NODE = """
            until kubectl get --raw /readyz; do sleep 1; done
            echo '{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "control"}}' | kubectl create -f -
            kubectl create --dry-run=client -o json -f /etc/kubernetes/manifests/kube-apiserver.yaml |
                jq '.metadata.annotations["kubernetes.io/config.mirror"] = "1" | .spec.nodeName = "control"' | kubectl create -f -
            """;

    private static final String ETCDCTL =
            "etcdctl --endpoints https://127.0.0.1:2379 --cacert /etc/kubernetes/pki/etcd/ca.crt"
                    + " --cert /etc/kubernetes/pki/apiserver-etcd-client.crt --key /etc/kubernetes/pki/apiserver-etcd-client.key ";
    /** Just below etcd's default request limit of 1.5 MiB. */
    private static final int LARGEST_ETCD_VALUE_BYTES = (3 << 19) - 200;

    private static final String DOCTOR = "raftkvctl doctor --no-hosts || true";

    @RegisterExtension
    final KubeadmNode node = new KubeadmNode();

    @BeforeEach
    void startRaftKv() throws Exception {
        node.run("raftkvctl playground start --access secured --etcd --dir nodes", "raftkvctl context use playground");
    }

    @Test
    void shouldCreateAClusterAndWarnUntilItsCertificateIsRenewed() throws Exception {
        IssuedCertificate ca = TestAuthority.days(-360, 900).authority("etcd-ca");
        install("etcd/ca", ca);
        // The client certificate expires in five days.
        install("apiserver-etcd-client", TestAuthority.days(-360, 5).issueClient(ca, KubernetesGuide.CLIENT));
        setUp();

        node.run(script("Create a Kubernetes cluster").strip() + WITHOUT_KUBELET);
        // The last check, which pulls the images, always fails without a container runtime.
        assertThat(
                        node.run(
                                "kubeadm init phase preflight --config kubeadm.yaml --ignore-preflight-errors=all -v=1 || true"))
                .contains("validating the external etcd version", "Pulling images")
                .doesNotContain("WARNING ExternalEtcd");
        node.run(REGISTER_NODE, "kubectl create configmap new", "raftkvctl kv get /registry/configmaps/default/new");
        assertThat(etcdFlagsChangedByUpgrade()).isEmpty();

        assertThat(node.run("kubeadm certs check-expiration"))
                .contains("apiserver-kubelet-client")
                .doesNotContain("apiserver-etcd-client");
        node.run("kubeadm certs renew all", script("Stop the control plane"), script("Start the control plane"));
        assertThat(node.run(DOCTOR)).contains("an etcd client's certificate expires in 4d");

        node.run(
                script("Issue a client certificate"),
                script("Stop the control plane"),
                script("Start the control plane"));
        assertThat(node.run("raftkvctl status", DOCTOR)).doesNotContain("CERTIFICATE");
    }

    @Test
    void shouldMigrateFromEtcdAndReturn() throws Exception {
        node.run(
                "kubeadm init --kubernetes-version v1.34.3 --apiserver-advertise-address 198.18.0.1" + WITHOUT_KUBELET,
                REGISTER_NODE,
                "kubectl create configmap deleted",
                "kubectl create secret generic kept --from-literal a=b",
                "head -c " + LARGEST_ETCD_VALUE_BYTES + " /dev/urandom >largest",
                ETCDCTL + "put /registry/largest <largest");
        Map<String, Long> onEtcd = versionsByUid();

        setUp();
        node.run(script("Stop the control plane"), migrationScript("Export the keys"));
        node.run(migrationScript("Import the keys"));
        node.run(migrationScript("Stop etcd"), script("Change the endpoints"), script("Start the control plane"));

        assertSameObjectsWithVersionsAbove(onEtcd);
        assertThat(node.run("pgrep -x etcd || ls /var/lib/etcd")).isEqualTo("member");
        assertThat(etcdFlagsChangedByUpgrade()).contains("+    - --etcd-servers=https://127.0.0.1:2379");
        node.run(script("Store the configuration"));
        assertThat(etcdFlagsChangedByUpgrade()).isEmpty();

        node.run("kubectl delete configmap deleted", "kubectl create configmap added", """
                echo '{"apiVersion": "v1", "kind": "Event", "metadata": {"name": "leased"}}' | kubectl create -f -""");
        Map<String, Long> onRaftKv = versionsByUid();
        node.run(
                migrationScript("Prepare the configuration"),
                script("Stop the control plane"),
                migrationScript("Start an empty etcd"),
                migrationScript("Copy the keys"),
                migrationScript("Switch to etcd"));
        node.run("raftkvctl playground stop", "kubectl create namespace returned");

        assertSameObjectsWithVersionsAbove(onRaftKv);
        assertThat(etcdFlagsChangedByUpgrade()).isEmpty();
        assertThat(node.run("kubectl get events -o name")).doesNotContain("leased");
        node.run(ETCDCTL + "get /registry/largest --print-value-only | head -c -1 | cmp largest");
    }

    private void install(String name, IssuedCertificate certificate) throws Exception {
        node.run(
                "cd /etc/kubernetes/pki; mkdir -p etcd",
                "echo '%s' | tee %s.{crt,key}".formatted(certificate.pem(), name));
    }

    private void setUp() throws Exception {
        node.run(
                "cp /etc/kubernetes/pki/etcd/ca.crt client-ca.crt",
                script("Set up"),
                script("Distribute the endpoints"),
                "cp raftkv.yaml /etc/kubernetes/",
                "cp raftkv-ca.crt /etc/kubernetes/pki/");
    }

    /**
     * Returns the etcd flags in the diff of an upgrade. It selects another version, so that the diff cannot be empty.
     */
    private List<String> etcdFlagsChangedByUpgrade() throws Exception {
        String diff = node.run(script("Upgrade Kubernetes").replace("v1.34.3", "v1.34.4"));
        assertThat(diff).contains("kube-apiserver:v1.34.4");
        return diff.lines().filter(line -> line.matches("[+-] .*--etcd-.*")).toList();
    }

    private void assertSameObjectsWithVersionsAbove(Map<String, Long> before) throws Exception {
        long highest = before.values().stream().max(Long::compare).orElseThrow();
        assertThat(versionsByUid())
                .containsOnlyKeys(before.keySet())
                .allSatisfy((uid, version) -> assertThat(version).isGreaterThan(highest));
    }

    private Map<String, Long> versionsByUid() throws Exception {
        Map<String, Long> versions = new HashMap<>();
        String objects = node.run("kubectl get -A configmaps,secrets,pods,nodes,clusterroles -o json");
        for (JsonNode object : Json.mapper().readTree(objects).path("items")) {
            versions.put(object.at("/metadata/uid").asText(), KubeInformer.version(object));
        }
        return versions;
    }
}
