package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example playbook against a cluster whose configuration files were written by hand. */
@Tag("release-hosts")
final class LabAnsibleAdoptionIT {
    private static final String AS_BUILT = """
            --extra-vars={"raftkv_hosts": ["node1", "node2", "node3"], "raftkv_settings": {}}""";

    @Test
    void shouldAdoptClusterWithoutRestartingItOrChangingItsAccess(@TempDir Path directory) throws Exception {
        try (Lab lab = Lab.upCluster(LabOption.BARE, LabOption.WORKSTATION, LabOption.PYTHON, LabOption.DEBIAN_13)) {
            Playbook playbook = new Playbook(lab, directory);
            LabOperator builder = LabOperator.account(lab, directory, "builder");
            builder.addContext();
            builder.awaitHealthy();
            builder.succeed("kv", "put", "app/before", "kept");
            List<Integer> starts = playbook.starts(LabOperator.NODES);

            assertThat(playbook.fail(AS_BUILT)).contains("prod is not secured");
            String[] unsecured = {AS_BUILT, "--extra-vars={\"raftkv_access\": \"unsecured\", \"raftkv_tokens\": {}}"};
            assertThat(playbook.changes(unsecured)).isPositive();
            assertThat(playbook.changes(unsecured)).isZero();
            assertThat(playbook.fail(unsecured[0], unsecured[1], "--extra-vars=raftkv_cluster=staging"))
                    .contains("these hosts belong to the cluster of context prod");
            assertThat(playbook.starts(LabOperator.NODES)).isEqualTo(starts);

            builder.succeed("access", "enable", "--anyway", "--yes");
            playbook.onAdminHost("raftkvctl context remove prod --yes");
            starts = playbook.starts(LabOperator.NODES);

            assertThat(playbook.changes(AS_BUILT)).isPositive();
            assertThat(playbook.changes(AS_BUILT)).isZero();
            assertThat(playbook.starts(LabOperator.NODES)).isEqualTo(starts);
            assertThat(playbook.onAdminHost("raftkvctl kv get app/before --token-file raftkv-tokens/prod/app.token"))
                    .contains("kept");
        }
    }
}
