package io.raftkv.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.raftkv.api.cluster.PlacementAction;
import io.raftkv.campaign.Campaign;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Checks that no machine, disk or operator fault loses an acknowledged write or violates the {@link FencingOracle}. */
@Tag("slow")
@Tag("seeded")
final class SimulationTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.raftkv");
    private Level level;

    /** Thousands of expected crashes would flood the log. */
    @BeforeEach
    void disableLogging() {
        level = logger.getLevel();
        logger.setLevel(Level.OFF);
    }

    @AfterEach
    void restoreLogging() {
        logger.setLevel(level);
    }

    @Test
    void shouldPreserveInvariantsUnderRandomFaults() {
        simulate(100);
    }

    @Test
    @Tag("weekly-processes")
    void shouldPreserveInvariantsUnderRareSequencesOfFaults() {
        simulate(Campaign.scaled(2_000, 200_000));
        simulatePlacement(Campaign.scaled(60, 5_000));
    }

    private static void simulate(int runs) {
        AtomicLong acknowledged = new AtomicLong();
        AtomicLong events = new AtomicLong();
        AtomicLong staleCopiesRefused = new AtomicLong();
        Campaign.of("simulation", runs, runs).forEachSeed(seed -> {
            Simulation simulation = new Simulation(seed);
            simulation.run();
            acknowledged.addAndGet(simulation.acknowledged());
            events.addAndGet(simulation.trace().events());
            staleCopiesRefused.addAndGet(simulation.staleCopiesRefused());
        });
        System.out.println("simulation: " + acknowledged + " acknowledged writes, " + events + " events, "
                + staleCopiesRefused + " stale data directories refused");
        assertThat(acknowledged).hasPositiveValue();
        assertThat(staleCopiesRefused).hasPositiveValue();
    }

    @Test
    void shouldReturnToTheBestLayoutAfterALeaderCrashesAtAnyPlacementStep() {
        simulatePlacement(10);
    }

    private static void simulatePlacement(int runs) {
        Set<PlacementAction> interrupted = ConcurrentHashMap.newKeySet();
        Campaign.of("placement", runs, runs)
                .forEachSeed(
                        () -> interrupted.size() == PlacementAction.values().length,
                        seed -> new PlacementSimulation(seed, interrupted::add).run());

        assertThat(interrupted).containsExactlyInAnyOrder(PlacementAction.values());
    }

    @Test
    void shouldRepeatARunExactlyFromItsSeed() {
        for (long seed = 1; seed <= 5; seed++) {
            assertThat(digest(seed)).as("seed %s", seed).isEqualTo(digest(seed));
        }
        assertThat(digest(1)).isNotEqualTo(digest(2));
    }

    private static long digest(long seed) {
        Simulation simulation = new Simulation(seed);
        simulation.run();
        return simulation.trace().digest();
    }
}
