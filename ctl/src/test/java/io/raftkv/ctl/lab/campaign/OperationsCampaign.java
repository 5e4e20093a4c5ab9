package io.raftkv.ctl.lab.campaign;

import io.raftkv.ctl.lab.Lab;
import io.raftkv.ctl.lab.LabOption;
import io.raftkv.ctl.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Runs a sequence of rounds, which share a cluster as long as it is reusable and has the age that they require. */
final class OperationsCampaign {
    private final long seed;
    private final List<RoundSpec> rounds;
    private final Instant lastStart;
    private final List<String> failures = new ArrayList<>();
    private int next;

    /**
     * @param seed the first round's seed; each further round uses the next number. A cluster that starts with an odd
     *     seed also serves the etcd API
     * @param lastStart the time after which no further round starts
     */
    OperationsCampaign(long seed, List<RoundSpec> rounds, Instant lastStart) {
        this.seed = seed;
        this.rounds = rounds;
        this.lastStart = lastStart;
    }

    void run() throws Exception {
        while (hasNext() && (failures.isEmpty() || !Boolean.getBoolean("raftkv.failFast"))) {
            Path logs = Files.createDirectories(
                    Path.of("target/campaign/" + (seed + next)).toAbsolutePath());
            Files.deleteIfExists(logs.resolve("transcript.txt"));
            boolean aged = rounds.get(next).aged();
            try (Lab lab = Lab.up(
                    (aged ? Deployment.AGED_HOSTS : Deployment.HOSTS).size(),
                    LabOption.WORKSTATION,
                    LabOption.DATA_DISKS)) {
                Deployment deployment = new Deployment(lab, new Workstation(lab, logs.resolve("transcript.txt")));
                boolean withEtcdApi = (seed + next) % 2 != 0;
                deployment.create(withEtcdApi, aged);
                runWhileReusable(deployment, new DataModel(deployment.workstation(), withEtcdApi), logs);
            }
        }
        System.out.printf("campaign: %d rounds passed, %d failed%n", next - failures.size(), failures.size());
        if (!failures.isEmpty()) {
            throw new AssertionError(String.join("\n\n", failures));
        }
    }

    private void runWhileReusable(Deployment deployment, DataModel model, Path logs) throws Exception {
        int first = next;
        Await.that(
                "the first backup exists",
                Duration.ofMinutes(1),
                () -> deployment
                        .workstation()
                        .queryJson("raftkvctl backup status")
                        .has("last"));
        Round round;
        do {
            long roundSeed = seed + next;
            RoundSpec spec = rounds.get(next++);
            Instant start = Instant.now();
            deployment.workstation().note("ROUND " + spec + ", seed " + roundSeed);
            round = new Round(spec, deployment, roundSeed);
            try {
                String summary = round.run(model);
                System.out.printf(
                        "passed %s, seed %d, %d s: %s%n",
                        spec, roundSeed, Duration.between(start, Instant.now()).toSeconds(), summary);
            } catch (Exception | AssertionError failure) {
                String sequence = rounds.subList(first, next).stream()
                        .map(RoundSpec::toString)
                        .collect(Collectors.joining(","));
                String message = "FAILED %s: %s%nlogs: %s%nrepeat: packaging/verify --campaign %d %s"
                        .formatted(spec, failure, logs, seed + first, sequence);
                System.out.println(message);
                deployment.workstation().note(message);
                failures.add(message);
                deployment.saveLogs(logs);
            }
        } while (round.isClusterReusable()
                && hasNext()
                && rounds.get(next).aged() == rounds.get(first).aged());
    }

    private boolean hasNext() {
        return next < rounds.size() && Instant.now().isBefore(lastStart);
    }
}
