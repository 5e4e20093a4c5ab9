package io.raftkv.ctl.programs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A real Kubernetes API server authenticates with a client certificate. The setup from {@code runbooks/kubernetes.md}
 * maps the certificate to a RaftKV token, so revoking the token locks the client out.
 */
@Tag("release-programs")
final class KubernetesIT {
    private static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";

    @RegisterExtension
    static final ProgramCluster CLUSTER = new ProgramCluster(List.of("--etcd"));

    @RegisterExtension
    final ProgramHost host = new ProgramHost(CLUSTER);

    private final KubernetesGuide guide = new KubernetesGuide(CLUSTER, host);

    @Test
    void shouldServeAnApiServerThroughAFollowerUntilItsTokenIsRevoked() throws Exception {
        assertThat(CLUSTER.ctl("etcd", "status", "-o", "name")).hasLineCount(3);
        host.shell(CLUSTER.clientExports() + "etcdctl put private 1").succeed();
        assertThat(guide.setUp()).contains("install the client CA").doesNotContain("restart");
        KubeApiServer server = new KubeApiServer(host, guide.flags(guide.followerEndpoint()));

        try (KubeInformer informer = new KubeInformer(server, CONFIG_MAPS)) {
            server.call("POST", CONFIG_MAPS, KubeApiServer.configMap("kept", "1"));
            server.call("POST", CONFIG_MAPS, KubeApiServer.configMap("deleted", "1"));
            server.call("PUT", CONFIG_MAPS + "/kept", KubeApiServer.configMap("kept", "2"));
            server.call("DELETE", CONFIG_MAPS + "/deleted", "");
            informer.awaitEqualToStore(CLUSTER, "/registry/configmaps/default/");
            assertThat(informer.eventVersions()).hasSize(4);
        }

        assertThat(guide.etcdctl("put private 2").fail()).contains("permission denied");
        // The set-up replaced the playground's own client CA.
        host.shell(CLUSTER.clientExports() + "etcdctl --command-timeout 1s get private")
                .fail();
        assertThat(CLUSTER.ctl("token", "list")).containsPattern(KubernetesGuide.CLIENT + ".*with its certificate");
        assertThat(CLUSTER.attempt("token", "rotate", KubernetesGuide.CLIENT).err())
                .contains("no secret to rotate");
        guide.etcdctl("get /registry/health").succeed();
        server.process().kill();
        CLUSTER.ctl("token", "revoke", KubernetesGuide.CLIENT, "--yes");
        assertThat(guide.etcdctl("get /registry/health").fail()).contains("Unauthenticated");
    }
}
