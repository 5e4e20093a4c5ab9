package io.raftkv.ctl.programs;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Runs the commands of the Kubernetes runbook. */
record KubernetesGuide(ProgramCluster cluster, ProgramHost host) {
    static final String CLIENT = "kube-apiserver-etcd-client";
    private static final Guide PAGE = new Guide(Path.of("../runbooks/kubernetes.md"));
    private static final Guide MIGRATION_PAGE = new Guide(Path.of("../runbooks/kubernetes-migration.md"));

    /** Returns a section's commands, with their prompts confirmed. */
    static String script(String heading) throws IOException {
        return confirmed(PAGE.script(heading));
    }

    /** Like {@link #script}, for the migration page. */
    static String migrationScript(String heading) throws IOException {
        return confirmed(MIGRATION_PAGE.script(heading));
    }

    private static String confirmed(String script) {
        return script.replaceAll("(?m)^ *raftkvctl (etcd enable|kv import|kv undo|restore run).*", "$0 --yes");
    }

    /** Creates a new client CA and certificate, sets up the cluster, and returns the output. */
    String setUp() throws Exception {
        String certificates = (script("Create the client CA") + script("Issue a client certificate"))
                .replace("/etc/kubernetes/pki", ".");
        return host.shell(certificates + "cp etcd/ca.crt client-ca.crt\n" + script("Set up"))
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
