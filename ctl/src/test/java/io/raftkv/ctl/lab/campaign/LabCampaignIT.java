package io.raftkv.ctl.lab.campaign;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs the campaign rounds that the properties {@code raftkv.rounds} and {@code raftkv.seed} select. A {@link Round}
 * injects a fault, runs a runbook procedure and follows the printed advice. An aged cluster has been restored once, and
 * all of its members have been replaced.
 */
final class LabCampaignIT {
    /** Leaves time for the build and the last round within 30 minutes. */
    private static final Duration RANDOM_DURATION = Duration.ofMinutes(20);

    private static final Set<Procedure> MEMBER_PROCEDURES =
            Set.of(Procedure.REMOVE, Procedure.REPLACE, Procedure.RESTART);

    /** The restore comes first, while the aged configurations are unchanged. A kept upgrade ends a cluster's rounds. */
    private static final List<Procedure> MAJOR_PROCEDURES =
            List.of(Procedure.RESTORE, Procedure.CONFIG, Procedure.REPLACE, Procedure.TOTAL_LOSS, Procedure.UPGRADE);

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void shouldRunProceduresDuringFaultsWithoutUnannouncedDataLoss() throws Exception {
        long seed = Long.getLong("raftkv.seed", Instant.now().getEpochSecond());
        String selection = System.getProperty("raftkv.rounds", "random");
        List<RoundSpec> rounds = switch (selection) {
            case "random" -> shuffled(RoundSpec.all(Math.floorMod(seed, 4) >= 2), seed);
            case "aged" ->
                onAgedCluster(
                        Stream.concat(Stream.of(Procedure.REBUILD), MAJOR_PROCEDURES.stream()), Interruption.NONE);
            case "lost-node" -> onAgedCluster(MAJOR_PROCEDURES.stream(), Interruption.LOST_NODE);
            case "lost-workstation" -> onAgedCluster(MAJOR_PROCEDURES.stream(), Interruption.LOST_WORKSTATION);
            case "members" ->
                shuffled(prescribed().filter(round -> MEMBER_PROCEDURES.contains(round.procedure())), seed);
            case "recovery" ->
                shuffled(prescribed().filter(round -> !MEMBER_PROCEDURES.contains(round.procedure())), seed);
            default -> RoundSpec.parseAll(selection);
        };

        new OperationsCampaign(
                        seed, rounds, selection.equals("random") ? Instant.now().plus(RANDOM_DURATION) : Instant.MAX)
                .run();
    }

    private static List<RoundSpec> onAgedCluster(Stream<Procedure> procedures, Interruption interruption) {
        return procedures
                .map(procedure -> new RoundSpec(procedure, Condition.NONE, interruption, true))
                .toList();
    }

    private static Stream<RoundSpec> prescribed() {
        return RoundSpec.all(false).filter(round -> round.isPrescribed() && round.interruption() == Interruption.NONE);
    }

    private static List<RoundSpec> shuffled(Stream<RoundSpec> rounds, long seed) {
        List<RoundSpec> list = new ArrayList<>(rounds.toList());
        Collections.shuffle(list, new Random(seed));
        return list;
    }
}
