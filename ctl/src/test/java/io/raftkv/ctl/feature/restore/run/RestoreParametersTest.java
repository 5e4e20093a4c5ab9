package io.raftkv.ctl.feature.restore.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.Json;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.feature.restore.epoch.RestoreDestination;
import io.raftkv.ctl.feature.restore.point.RestorePointSummary;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests that restore parameters in an operation journal remain readable, including by later versions of raftkvctl. */
final class RestoreParametersTest {
    private static final String CLUSTER = "7f3a0000-0000-4000-8000-000000000001";
    private static final RestorePointSummary POINT =
            new RestorePointSummary(CLUSTER, 42, 100, 1100, "00112233445566778899aabbccddeeff", 7, 40, List.of());

    @Test
    void shouldReadLegacyJournalWithSingleArchive() throws Exception {
        String journal = "{'archive':'/backup/a.tar.gz','key_file':null,'point':{'cluster_id':'" + CLUSTER
                + "','term':42,'index':100,'stamp_millis':1100,'state_hash':'00112233445566778899aabbccddeeff',"
                + "'key_count':7,'log_entries':40,'warnings':[]},'cluster':null,"
                + "'places':[{'node':null,'data':'/data','aside':null,'ran':false}]}";

        RestoreParameters parameters =
                Procedure.readParameters(Json.mapper().readTree(journal.replace('\'', '"')), RestoreParameters.class);

        assertThat(parameters.archives()).containsExactly(Path.of("/backup/a.tar.gz"));
        assertThat(parameters.newCluster()).isEmpty();
        assertThat(parameters.point()).isEqualTo(POINT);
    }

    @Test
    void shouldRoundTripChainAndNewClusterId() {
        RestoreParameters parameters = new RestoreParameters(
                "/c",
                List.of("/a", "/b"),
                "/key",
                POINT,
                CLUSTER,
                "prod",
                List.of(new RestoreDestination("node1", "/d", "/e", true)),
                4096,
                "sftp://host/srv",
                null,
                null,
                false);

        RestoreParameters read =
                Procedure.readParameters(Json.mapper().valueToTree(parameters), RestoreParameters.class);

        assertThat(read).isEqualTo(parameters);
        assertThat(read.displayLocation()).isEqualTo("sftp://host/srv/c");
        assertThat(read.archives()).containsExactly(Path.of("/a"), Path.of("/b"), Path.of("/c"));
        assertThat(read.newCluster()).contains(UUID.fromString(CLUSTER));
    }
}
