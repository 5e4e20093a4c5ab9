package io.raftkv.ctl.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.Json;
import io.raftkv.ctl.service.kit.KitFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Completes a partial setup of the etcd API, and offboards the administrator who created a certificate's token. */
@Tag("weekly-programs")
final class EtcdOperationsIT {
    private static final String PASSPHRASE = "correct horse battery staple";

    @RegisterExtension
    static final ProgramCluster CLUSTER = new ProgramCluster(List.of());

    @RegisterExtension
    final ProgramHost host = new ProgramHost(CLUSTER);

    private final KubernetesGuide guide = new KubernetesGuide(CLUSTER, host);

    @Test
    void shouldCompleteAPartialSetupAndKeepTheCertificateValidThroughAnOffboarding() throws Exception {
        assertThat(CLUSTER.ctl("etcd", "status")).contains("is disabled");
        assertThat(CLUSTER.attempt("playground", "start", "--etcd").err()).contains("raftkvctl etcd enable");
        String address = ProgramHost.freeAddress();
        CLUSTER.ctl("config", "apply", "--node", "node3", "--set", "etcd.addr=" + address, "--yes");
        assertThat(CLUSTER.ctl("etcd", "enable", "--dry-run")).contains("NO ROLLBACK", "Kubernetes needs --client-ca");
        assertThat(findings()).contains("ETCD_PORT_MISSING node1", "ETCD_REQUEST_SIZE node3", "ETCD_WITHOUT_HISTORY");
        host.shell(
                        "raftkvctl token create leaver --role admin --out leaver.token; export RAFTKVCTL_TOKEN_FILE=leaver.token\n"
                                + "raftkvctl token create " + KubernetesGuide.CLIENT
                                + " --certificate --write /registry/ --write compact_rev_key")
                .succeed();

        assertThat(guide.setUp()).contains("https://" + address);

        assertThat(findings()).doesNotContain("ETCD_", "SETTINGS_DIFFER", "sessions were not checked");
        assertThat(CLUSTER.attempt("config", "diff").out()).doesNotContain("etcd.addr", "limits.");
        CLUSTER.ctl("etcd", "enable", "--revision-above", "50000000000", "--yes");
        assertThat(CLUSTER.attempt("etcd", "enable").err()).contains("nothing to change");
        assertThat(host.shell("raftkvctl etcd enable --client-ca apiserver-etcd-client.crt --yes")
                        .fail())
                .contains("not a CA");
        assertThat(CLUSTER.attempt("access", "disable", "--yes").err()).contains("--unset etcd.client_ca");
        assertThat(Json.mapper()
                        .readTree(guide.etcdctl("put /registry/a 1 -w json").succeed())
                        .at("/header/revision")
                        .asLong())
                .isGreaterThan(50_000_000_000L);
        assertOffboardingKeepsTheCertificate();
    }

    private void assertOffboardingKeepsTheCertificate() throws Exception {
        host.write("passphrase", PASSPHRASE);
        Files.copy(Path.of(CLUSTER.caFile()), host.path("old-ca.pem"));
        CLUSTER.ctl("repo", "init", host.path("repo").toString(), "--name", "main");
        String offboard = "raftkvctl access offboard leaver --kit new.kit --passphrase-file passphrase --finish ";
        assertThat(host.shell(offboard + "--dry-run").succeed())
                .contains("MANUAL: the token " + KubernetesGuide.CLIENT)
                .doesNotContain("every client of " + KubernetesGuide.CLIENT);
        assertThat(host.shell(offboard + "--dry-run --revoke " + KubernetesGuide.CLIENT)
                        .succeed())
                .contains("LOCKED OUT: every client of " + KubernetesGuide.CLIENT);

        host.shell(offboard + "--manual-done --yes").succeed(Duration.ofMinutes(6));

        guide.etcdctl("--cacert old-ca.pem put /registry/a 2").succeed();
        assertThat(new KitFile(host.path("new.kit"))
                        .read(PASSPHRASE::toCharArray)
                        .nodes())
                .allSatisfy(node -> assertThat(node.files())
                        .containsKey(node.settings().value("etcd.client_ca").orElseThrow()));
    }

    private static String findings() {
        return CLUSTER.attempt("doctor", "--no-hosts").out();
    }
}
