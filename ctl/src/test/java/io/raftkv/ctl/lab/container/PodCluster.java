package io.raftkv.ctl.lab.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.raftkv.ctl.testing.Await;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** The Kubernetes example on a kubelet, with continuous backup and a client that keeps writing. */
final class PodCluster {
    static final List<String> NODES = List.of("raftkv-0", "raftkv-1", "raftkv-2");

    private final ContainerHost host;
    private final Set<String> allowedLosses = new HashSet<>();

    PodCluster(ContainerHost host) throws Exception {
        this.host = host;
        host.require(ContainerHost.runbook("Create a cluster on Kubernetes"));
        host.require("""
    ctl kv put marker present
    ctl token create writer --role write --out - >~/writer.token
    touch ~/writes ~/pods
    "$PROJECT/ctl/src/test/resources/container/writer" >>~/writes 2>&1 &
    kubectl get pod --selector=app=raftkv --watch --no-headers >>~/pods 2>&1 &
    """);
    }

    List<String> acknowledged() throws Exception {
        return host.readLines("writes").stream()
                .filter(line -> line.matches(".* 20."))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .toList();
    }

    /** Returns a command that reads a public route of a node. */
    static String get(String node, String path) {
        return "in_container " + node + " curl --silent --insecure https://127.0.0.1:8080" + path;
    }

    /** Returns a value that changes whenever one of the pods is recreated. */
    String podIds(String names) throws Exception {
        return host.require("kubectl get pod " + names + " --output custom-columns=:metadata.uid");
    }

    /** Checks in the kubelet's reports that two of the three pods are running throughout the procedure. */
    void assertKeepsQuorum(ThrowingCallable procedure) throws Exception {
        assertServesAllWrites();
        int start = host.readLines("pods").size();
        assertThatCode(procedure).doesNotThrowAnyException();
        assertServesAllWrites();

        List<String> reports = host.readLines("pods").stream().skip(start).toList();
        assertThat(reports).anyMatch(report -> report.contains("Terminating"));
        Set<String> down = new HashSet<>();
        for (String report : reports) {
            String pod = report.substring(0, report.indexOf(' '));
            if (report.matches(".* 1/1 +Running .*")) {
                down.remove(pod);
            } else if (!report.contains("Running")) {
                down.add(pod);
            }
            assertThat(down).as("%s", String.join("\n", reports)).hasSizeLessThan(2);
        }
    }

    /** Waits until the repository contains everything that has been acknowledged, and returns those keys. */
    List<String> awaitBackup() throws Exception {
        List<String> keys = acknowledged();
        String index = host.require("ctl status --output json | jq '[.. | .applied_index? | numbers] | max'");
        // The first backup of an epoch may start after this index.
        host.await("ctl restore plan --data-dir /tmp/unused --to-index " + index
                + " >~/plan 2>&1 || grep 'nearest later point: index' ~/plan");
        return keys;
    }

    /** Deletes pods with their volumes. The new pods must stay alive without serving. */
    void loseVolumes(List<String> nodes) throws Exception {
        host.require(nodes.stream()
                .map(node -> " pvc/data-" + node + " pod/" + node)
                .collect(Collectors.joining("", "kubectl delete --now", "")));
        for (String node : nodes) {
            host.await("in_container " + node + " raftkv-probe live | grep 'last problem: https'");
            host.requireFailure(1, "in_container " + node + " raftkv-probe ready");
        }
    }

    /** Allows the loss of the writes that have been acknowledged so far, except the given keys. */
    void allowLossExcept(List<String> durable) throws Exception {
        acknowledged().stream().filter(key -> !durable.contains(key)).forEach(allowedLosses::add);
    }

    void awaitWrites() throws Exception {
        int before = acknowledged().size();
        Await.that(
                "the writer continues",
                ContainerHost.TIMEOUT,
                () -> acknowledged().size() >= before + NODES.size());
    }

    void assertServesAllWrites() throws Exception {
        host.await("kubectl wait --for=condition=Ready pod $(nodes)");
        awaitWrites();
        assertThat(host.readLines("writes")).doesNotContain("EMPTY");
        List<String> expected = new ArrayList<>(acknowledged());
        expected.removeAll(allowedLosses);
        host.require("ctl kv list w/ --output name >~/keys");
        assertThat(host.readLines("keys")).containsAll(expected);
    }
}
