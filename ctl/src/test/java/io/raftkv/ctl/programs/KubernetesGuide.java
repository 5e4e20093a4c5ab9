package io.raftkv.ctl.programs;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Runs the commands of the Kubernetes runbook. */
record KubernetesGuide(ProgramCluster cluster, ProgramHost host) {
    static final String CLIENT = "kube-apiserver-etcd-client";
    private static final Guide PAGE = new Guide(Path.of("../runbooks/kubernetes.md"));

    /** Returns a section's commands, with their prompts confirmed. */
    static String script(String heading) throws IOException {
        return PAGE.script(heading)
                .replaceAll("(?m)^ *raftkvctl (etcd enable|kv import|kv undo|restore run).*", "$0 --yes");
    }

    /** Creates a new client CA and certificate, sets up the cluster, and returns the output. */
    String setUp() throws Exception {
        return host.shell(script("Create a client certificate") + script("Set up"))
                .succeed(Duration.ofMinutes(4));
    }

    /** Returns the API server flags for all members. */
    List<String> flags() {
        return flags(cluster.ctl("etcd", "status", "-o", "name").replace('\n', ','));
    }

    List<String> flags(String endpoints) {
        return List.of(
                "--etcd-servers=" + endpoints,
                "--etcd-cafile=" + cluster.caFile(),
                "--etcd-certfile=apiserver-etcd-client.crt",
                "--etcd-keyfile=apiserver-etcd-client.key");
    }

    String followerEndpoint() {
        String leader = cluster.leader();
        return cluster.ctl("etcd", "status")
                .lines()
                .filter(line -> line.startsWith("node") && !line.startsWith(leader))
                .findFirst()
                .orElseThrow()
                .replaceFirst("\\S+", "")
                .strip();
    }

    /** Starts etcdctl with the API server's certificate. */
    RunningProgram etcdctl(String arguments) throws IOException {
        return host.shell("etcdctl --endpoints " + followerEndpoint() + " --cacert " + cluster.caFile()
                + " --cert apiserver-etcd-client.crt --key apiserver-etcd-client.key " + arguments);
    }
}
