package io.raftkv.ctl.lab.container;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.Await;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The Kubernetes example in Podman containers, with continuous backup and a client that keeps writing. */
final class PodCluster {
    static final List<String> NODES = List.of("raftkv-0", "raftkv-1", "raftkv-2");

    private final ContainerHost host;
    private final Set<String> allowedLosses = new HashSet<>();

    PodCluster(ContainerHost host) throws Exception {
        this.host = host;
        host.buildImage();
        host.require(ContainerHost.runbook("Create a cluster on Kubernetes"));
        host.require("""
    ctl kv put marker present
    TOKEN=$(ctl token create writer --role write --out -) podman run --detach --name writer --network pods \\
        --no-healthcheck --user 0 --env TOKEN --volume ~/raftkv-secrets/ca/raftkv/ca.pem:/ca.pem:ro \\
        --volume "$(command -v writer):/writer:ro" raftkv:local /writer
    """);
    }

    List<String> acknowledged() throws Exception {
        return host.require("podman logs writer").lines().toList();
    }

    /** Returns a command that reads a public route of a node. */
    static String get(String node, String path) {
        return "podman exec " + node + " curl --silent --insecure https://127.0.0.1:8080" + path;
    }

    /** Waits until the repository contains everything that has been acknowledged, and returns those keys. */
    List<String> awaitBackup() throws Exception {
        List<String> keys = acknowledged();
        String index = host.require("ctl status --output json | jq '[.. | .applied_index? | numbers] | max'");
        host.await("ctl restore plan --data-dir /tmp/unused --to-index " + index);
        return keys;
    }

    /** Kills nodes and restarts them with empty volumes. They must stay alive without serving. */
    void loseVolumes(List<String> nodes) throws Exception {
        host.require("podman rm --force --time 0 " + String.join(" ", nodes));
        for (String node : nodes) {
            host.require("rm -r $POD_STATE/volumes/data-" + node);
        }
        host.require("start_nodes");
        for (String node : nodes) {
            host.await(get(node, "/health") + " | grep 'last problem: https'");
            host.require("kubectl probe " + node + " liveness");
            assertThat(host.run("kubectl probe " + node + " readiness").status())
                    .isOne();
        }
    }

    /** Allows the loss of the writes that have been acknowledged so far, except the given keys. */
    void allowLossExcept(List<String> durable) throws Exception {
        acknowledged().stream().filter(key -> !durable.contains(key)).forEach(allowedLosses::add);
    }

    void assertServesAllWrites() throws Exception {
        host.require("kubectl rollout status statefulset/raftkv");
        int before = acknowledged().size();
        Await.that(
                "the writer continues",
                ContainerHost.TIMEOUT,
                () -> acknowledged().size() >= before + NODES.size());
        List<String> expected = new ArrayList<>(acknowledged());
        assertThat(expected).doesNotContain("EMPTY");
        expected.removeAll(allowedLosses);
        assertThat(host.require("ctl kv list w/ --output name").lines()).containsAll(expected);
        assertThat(host.require("podman inspect --format '{{.State.Status}}' raftkv-backup"))
                .isEqualTo("running");
    }
}
