package io.raftkv.ctl.lab.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.lab.Lab;
import io.raftkv.ctl.lab.LabOption;
import io.raftkv.ctl.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A voter's host dies during a CA rotation, after it has received the first certificate from the new CA. */
@Tag("weekly-hosts")
final class LabLostHostInRotationIT {
    @Test
    void shouldReplaceTheHostAndThenFinishTheRotation() throws Exception {
        Path transcript = Path.of("target/lost-host-in-rotation.txt");
        Files.deleteIfExists(transcript);
        try (Lab lab = Lab.up(4, LabOption.WORKSTATION, LabOption.DATA_DISKS)) {
            Workstation workstation = new Workstation(lab, transcript);
            Deployment deployment = new Deployment(lab, workstation);
            deployment.create(/* withEtcdApi= */ false, /* aged= */ false);
            long epoch = deployment.view().epoch();
            String lost = "node2";
            Path certificate = lab.file(lost, "/etc/raftkv/tls/node.pem");
            String before = Files.readString(certificate);
            workstation.runUntil(
                    "raftkvctl tls renew --new-ca --yes",
                    command -> Await.that(
                            "the first certificate is installed",
                            Duration.ofMinutes(1),
                            () -> !Files.readString(certificate).equals(before)));
            deployment.powerOff(lost);

            String abandon = "permanently lost: (raftkvctl op abort .*)";
            Await.that(
                    "doctor considers the loss of the host",
                    Duration.ofMinutes(1),
                    () -> workstation.run("raftkvctl doctor").find(abandon).isPresent());
            workstation.require(workstation.lastResult().find(abandon).orElseThrow() + " --yes");
            assertThat(workstation.run("raftkvctl doctor").output())
                    .contains("raftkvctl replace " + lost + " NEW_ID HOST");
            workstation.require("raftkvctl replace " + lost + " node4 node4 --yes");
            assertThat(workstation.run("raftkvctl doctor").output())
                    .contains("ROTATION_UNFINISHED", "try: raftkvctl tls renew --new-ca");
            assertThat(workstation
                            .require("raftkvctl tls renew --new-ca --yes")
                            .output()
                            .lines())
                    .as("the new node has joined with a certificate from the old CA")
                    .contains("✓ node4: install a certificate from the new CA");

            assertThat(workstation.run("raftkvctl doctor").output()).doesNotContain("ROTATION_UNFINISHED", "FAIL");
            new DataModel(workstation, false).verify(AnnouncedLoss.of(List.of(), epoch, epoch, 0));
        }
    }
}
