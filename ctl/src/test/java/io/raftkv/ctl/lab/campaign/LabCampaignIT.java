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

/** Runs the rounds that the properties {@code raftkv.rounds} and {@code raftkv.seed} select. */
final class LabCampaignIT {
    /** Leaves time for the build and the last round within 30 minutes. */
    private static final Duration RANDOM_DURATION = Duration.ofMinutes(20);

    private static final Set<Procedure> MEMBER_PROCEDURES =
            Set.of(Procedure.REMOVE, Procedure.REPLACE, Procedure.RESTART);

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void shouldKeepEveryPromiseWhileSomethingElseIsWrong() throws Exception {
        long seed = Long.getLong("raftkv.seed", Instant.now().getEpochSecond());
        String selection = System.getProperty("raftkv.rounds", "random");
        List<RoundSpec> rounds = switch (selection) {
            case "random" -> shuffled(RoundSpec.all(), seed);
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

    private static Stream<RoundSpec> prescribed() {
        return RoundSpec.all().filter(round -> round.isPrescribed() && round.interruption() == Interruption.NONE);
    }

    private static List<RoundSpec> shuffled(Stream<RoundSpec> rounds, long seed) {
        List<RoundSpec> list = new ArrayList<>(rounds.toList());
        Collections.shuffle(list, new Random(seed));
        return list;
    }
}
