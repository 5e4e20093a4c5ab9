package io.raftkv.ctl.lab.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.ctl.lab.Lab;
import io.raftkv.ctl.lab.LabOption;
import io.raftkv.ctl.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Powers off two voters, one after the other, under a writer and with continuous backup. */
@Tag("release-hosts")
final class LabSpareIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @Test
    void shouldKeepWritingWithoutAnyCommand() throws Exception {
        Path transcript = Path.of("target/spare.txt");
        Files.deleteIfExists(transcript);
        try (Lab lab = Lab.up(4, LabOption.WORKSTATION, LabOption.DATA_DISKS)) {
            Workstation workstation = new Workstation(lab, transcript);
            Deployment deployment = new Deployment(lab, workstation);
            deployment.create(false, false);
            workstation.require("raftkvctl join node4 node4 --install --spare --zone c --yes");
            workstation.require("raftkvctl cluster placement --zone node1=a,node2=b,node3=c --swap-after 15s");
            DataModel model = new DataModel(workstation, false);
            ClusterView before = deployment.view();
            AnnouncedLoss nothing = AnnouncedLoss.of(List.of(), before.epoch(), before.epoch(), 0);

            deployment.powerOff(before.leader());
            Await.that(
                    "the spare has a vote",
                    TIMEOUT,
                    () -> workstation
                            .queryJson("raftkvctl cluster placement")
                            .path("swap")
                            .has("finished_ms"));
            workstation.require("raftkvctl health");
            assertThat(Finding.of(workstation, Finding.DOCTOR))
                    .extracting(Finding::code)
                    .contains("VOTER_SWAPPED");
            deployment.powerOff(before.membersExcept(before.leader()).get(0));
            model.verify(nothing);

            deployment.powerOnAll();
            workstation.require("raftkvctl wait --for=caught-up --timeout 3m");
            workstation.require("raftkvctl wait --for=healthy --timeout 3m");
            JsonNode status = workstation.queryJson("raftkvctl status");
            assertThat(status.path("voters").asInt()).isEqualTo(3);
            assertThat(status.path("placement").path("spares")).hasSize(1);
            assertThat(Finding.of(workstation, "raftkvctl status")).isEmpty();
            model.verify(nothing);
            new BackupCheck(workstation, model).verify(new Random(1));
        }
    }
}
