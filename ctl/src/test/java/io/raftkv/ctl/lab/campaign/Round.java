package io.raftkv.ctl.lab.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** One round: injects the condition, runs the procedure, follows the advice, and returns to three healthy voters. */
final class Round {
    private static final Duration DETECTION_TIMEOUT = Duration.ofSeconds(60);

    /** Covers the planning and one node's restart. A whole offboarding over the slow link would take 15 minutes. */
    private static final Duration SLOW_LINK_DURATION = Duration.ofSeconds(90);

    private final RoundSpec spec;
    private final Deployment deployment;
    private final Workstation workstation;
    private final Random random;
    private final Scene scene;
    private final AdviceFollower advice;
    private final RepetitionCheck repetitions = new RepetitionCheck();
    private final List<String> lostHosts = new ArrayList<>();
    private boolean clusterReusable;

    Round(RoundSpec spec, Deployment deployment, long seed) throws Exception {
        this.spec = spec;
        this.deployment = deployment;
        this.workstation = deployment.workstation();
        // Consecutive seeds would give java.util.Random nearly the same first value.
        this.random = new Random(new SplittableRandom(seed).nextLong());
        ClusterView before = deployment.view();
        String drawn = random.nextBoolean()
                ? before.leader()
                : before.membersExcept(before.leader()).get(0);
        // The first replacement's configuration lists only hosts that are gone.
        String target = spec.aged() && spec.procedure() == Procedure.REBUILD
                ? before.members().get(0)
                : drawn;
        this.scene = new Scene(spec, deployment, before, target, seed);
        this.advice = new AdviceFollower(scene, repetitions);
    }

    /** Returns a summary of what happened. */
    String run(DataModel model) throws Exception {
        spec.procedure().prepare(scene);
        long faultMillis = System.currentTimeMillis();
        TimelineCheck timeline = new TimelineCheck(scene);
        spec.condition().inject(scene);
        requireDiagnosis();
        timeline.awaitFault();
        lostHosts.addAll(spec.procedure().lostHosts(scene));
        String summary = switch (spec.interruption()) {
            case NONE, RESUME, ABORT -> runProcedure();
            case LOST_NODE -> new MachineLossRun(scene, repetitions, random).loseNode(selectLostHost());
            case LOST_WORKSTATION -> new MachineLossRun(scene, repetitions, random).loseWorkstation();
        };
        if (spec.condition() == Condition.RETURNING || !spec.condition().isProblem()) {
            advice.repair();
        }
        if (spec.condition() == Condition.RETURNING) {
            followAdviceOfFencedNode();
        }
        advice.followDoctor();
        restoreSize();

        ClusterView after = deployment.view();
        List<CommandResult> results = workstation.drainResults();
        AnnouncedLoss loss = spec.procedure() == Procedure.UNDONE_RESTORE
                ? AnnouncedLoss.ofUndoneRestore(scene.before().epoch(), after.epoch())
                : AnnouncedLoss.of(results, scene.before().epoch(), after.epoch(), faultMillis);
        model.verify(loss);
        new BackupCheck(workstation, model).verify(random);
        resolveFork(after);
        new LockCheck(workstation).verify(faultMillis, loss);
        assertThat(Finding.of(workstation, "raftkvctl status"))
                .as("the findings of status after the repair")
                .isEmpty();
        clusterReusable = !spec.keepsUpgrade();
        timeline.verify(lostHosts);
        assertThat(repetitions.violations())
                .as("commands that succeeded only when they were repeated")
                .isEmpty();
        return (spec.condition().affectsTarget()
                        ? scene.target().equals(scene.before().leader()) ? "on the leader, " : "on a follower, "
                        : "")
                + summary;
    }

    /** Returns whether the next round can use the cluster, even if this round failed one of its last checks. */
    boolean isClusterReusable() {
        return clusterReusable;
    }

    /** A replacement loses its old node, its new node or another member. Any other procedure loses the target. */
    private String selectLostHost() throws Exception {
        List<String> candidates = spec.procedure() == Procedure.REPLACE
                ? List.of(
                        scene.target(),
                        scene.spareHost(),
                        scene.before().membersExcept(scene.target()).get(0))
                : List.of(scene.target());
        String host = candidates.get(random.nextInt(candidates.size()));
        workstation.note(
                host + " will be lost, and the leader is " + scene.before().leader());
        lostHosts.add(host);
        return host;
    }

    private String runProcedure() throws Exception {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try {
            if (spec.condition() == Condition.SLOW) {
                // If this repair fails, the repair after the procedure reports the error.
                var unused = timer.schedule(
                        () -> {
                            advice.repair();
                            return null;
                        },
                        SLOW_LINK_DURATION.toSeconds(),
                        TimeUnit.SECONDS);
            }
            return new ProcedureRun(scene, advice, repetitions, random).run();
        } finally {
            timer.shutdownNow();
        }
    }

    private void requireDiagnosis() throws Exception {
        Condition condition = spec.condition();
        if (condition == Condition.NONE) {
            return;
        }
        for (String command : List.of("raftkvctl status", Finding.DOCTOR)) {
            if (!condition.isProblem()) {
                assertThat(Finding.of(workstation, command))
                        .as("the findings of %s", command)
                        .isEmpty();
                continue;
            }
            Await.that(command + " reports the condition, and no failure of another node", DETECTION_TIMEOUT, () -> {
                List<Finding> findings = Finding.of(workstation, command);
                return findings.stream().anyMatch(finding -> condition.isReportedBy(finding, scene.target()))
                        && findings.stream()
                                .noneMatch(finding -> finding.code().equals("NO_LEADER")
                                        || (finding.failure()
                                                && scene.before()
                                                        .membersExcept(scene.target())
                                                        .contains(finding.node())));
            });
        }
    }

    /** An operator whose request is rejected by the old node follows the advice in that error. */
    private void followAdviceOfFencedNode() throws Exception {
        ClusterView view = deployment.view();
        if (view.members().contains(scene.target())) {
            return;
        }
        String request = "raftkvctl kv get app/1 --endpoints https://" + scene.target()
                + ":8080 --ca .config/raftkvctl/ca/lab/ca.pem --token-file .config/raftkvctl/tokens/lab --timeout 1s";
        // After a total loss, no member has contact with the old nodes, so only doctor can find them.
        boolean fenced = !Collections.disjoint(view.members(), scene.before().members());
        if (fenced) {
            // A superseded node advises doctor, because it cannot tell whether the higher epoch is a stray copy.
            Await.that("the old node advises a command", DETECTION_TIMEOUT, () -> {
                CommandResult rejection = workstation.run(request);
                return rejection.advisedCommand().isPresent() || rejection.is(ExitCode.REFUSED);
            });
        }
        boolean reported = view.epoch() == scene.before().epoch()
                || Finding.of(workstation, Finding.DOCTOR).stream()
                        .anyMatch(finding -> finding.toString().contains(scene.target()));
        if (fenced) {
            advice.follow(workstation.run(request));
            assertThat(deployment.view().members())
                    .as("the members after the old node's advice")
                    .contains(scene.target());
        }
        assertThat(reported).as("doctor names the old node, " + scene.target()).isTrue();
    }

    /** Only the operator knows whether another branch is the cluster's past or an aborted restore. */
    private void resolveFork(ClusterView after) throws Exception {
        String action = after.epoch() == scene.before().epoch() ? "remove " : "retire ";
        List<String> open = workstation
                .queryJson("raftkvctl backup branch list")
                .required("branches")
                .valueStream()
                .filter(branch -> branch.path("state").asText().equals("open"))
                .map(branch -> branch.path("newest").asText())
                .toList();
        for (String branch : open) {
            CommandResult result = workstation.runConfirmed("raftkvctl backup branch " + action + branch);
            assertThat(result.succeeded()).as("%s", result).isTrue();
        }
    }

    private void restoreSize() throws Exception {
        ClusterView view = deployment.view();
        // A fault on a host that has left the cluster is still present.
        advice.repair();
        List<String> members = view.members();
        for (String surplus : members.subList(Math.min(Deployment.SIZE, members.size()), members.size())) {
            workstation.require("raftkvctl remove " + surplus + " --wipe --yes");
            deployment.erase(surplus);
        }
        for (String host : view.spareHosts()) {
            deployment.erase(host);
        }
        for (String host : view.spareHosts().subList(0, Math.max(0, Deployment.SIZE - members.size()))) {
            workstation.require("raftkvctl join %1$s %1$s --install --yes".formatted(host));
        }
    }
}
