package io.raftkv.ctl.lab.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.lab.Lab;
import io.raftkv.ctl.lab.LabOption;
import io.raftkv.it.cluster.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A restored copy at a nonvoter's address fences all voters of a secured cluster that has a writer and continuous backup. */
@Tag("release-hosts")
final class LabStrayCopyIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @Test
    void shouldRecoverEveryAcknowledgedWriteByFollowingThePrintedAdvice() throws Exception {
        Path transcript = Path.of("target/stray-copy.txt");
        Files.deleteIfExists(transcript);
        try (Lab lab = Lab.up(4, LabOption.WORKSTATION, LabOption.DATA_DISKS)) {
            Workstation workstation = new Workstation(lab, transcript);
            Deployment deployment = new Deployment(lab, workstation);
            deployment.create(/* withEtcdApi= */ false, /* aged= */ false);
            workstation.require("raftkvctl join node4 node4 --install --nonvoter --yes");
            workstation.require("raftkvctl backup create /root/old.tar.gz");
            DataModel model = new DataModel(workstation, false);
            long realEpoch = deployment.view().epoch();
            AnnouncedLoss noLoss = AnnouncedLoss.of(List.of(), realEpoch, realEpoch, 0);
            model.verify(noLoss);

            serveCopyOnNode4(lab, workstation);
            Await.that(
                    "all voters are fenced",
                    TIMEOUT,
                    () -> workstation.queryJson("raftkvctl status").path("nodes").findValuesAsText("code").stream()
                                    .filter("SUPERSEDED"::equals)
                                    .count()
                            == 3);

            CommandResult doctor = workstation.run("raftkvctl doctor");
            assertThat(Finding.of(workstation, Finding.DOCTOR).get(0).code()).isEqualTo("EPOCH_CONFLICT");
            assertThat(doctor.output()).doesNotContain("raftkvctl restore");
            String recover = doctor.find(
                            "if epoch " + realEpoch + " is the real one: stop every agent of epoch \\d+\\s+then: (.*)")
                    .orElseThrow();
            assertThat(workstation.run(recover).output()).contains("is still running at https://node4:8080");
            lab.require("exec", "node4", "systemctl stop raftkv");

            CommandResult plan = workstation.run(recover);
            assertThat(plan.is(ExitCode.CONFIRMATION_NEEDED)).as("%s", plan).isTrue();
            assertThat(plan.output()).doesNotContain("raftkvctl restore");
            workstation.require(plan.advice().orElseThrow() + " --yes");

            workstation.require("raftkvctl wait --for=healthy --timeout 3m");
            // The writer has also reached the copy. Only the writes that the copy has acknowledged may be missing.
            model.verify(
                    AnnouncedLoss.ofUndoneRestore(realEpoch, deployment.view().epoch()));
            assertThat(deployment.view().members()).containsExactly("node1", "node2", "node3", "node4");
            new BackupCheck(workstation, model).verify(new Random(1));
        }
    }

    /** The copy bootstraps while the network is down, because its start check would otherwise find the cluster. */
    private static void serveCopyOnNode4(Lab lab, Workstation workstation) throws Exception {
        Files.copy(workstation.file("/root/old.tar.gz"), lab.file("node4", "/root/old.tar.gz"));
        lab.require("partition", "node4", "node1,node2,node3," + Workstation.HOST);
        lab.require("exec", "node4", "systemctl stop raftkv");
        assertThat(
                        lab.require(
                                "exec",
                                "node4",
                                "raftkvctl restore run /root/old.tar.gz --data-dir /var/lib/raftkv --yes --confirm /var/lib/raftkv 2>&1"))
                .contains("its members stop serving");
        lab.require(
                "exec",
                "node4",
                "systemctl set-environment RAFTKV_RAFT__BOOTSTRAP=true && systemctl start raftkv"
                        + " && systemctl unset-environment RAFTKV_RAFT__BOOTSTRAP");
        lab.require("heal");
    }
}
