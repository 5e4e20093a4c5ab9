package io.raftkv.campaign;

import java.util.Locale;
import java.util.function.BooleanSupplier;

/**
 * Repeats a test over consecutive seeds, and reports how to reproduce a failure.
 *
 * <p>The property {@code raftkv.seed} selects the first seed, and {@code raftkv.runs} the number of runs. The first
 * seed is 1 by default, so CI is reproducible. The later tiers pass a fresh seed, and {@code -Ptorture} takes one
 * from the clock.
 */
public final class Campaign {
    private static final boolean TORTURE = Boolean.getBoolean("raftkv.torture");
    private static final int EXTRA_RUNS_MAX = 150;

    private final String name;
    private final int runs;
    private final long firstSeed;

    private Campaign(String name, int runs, long firstSeed) {
        this.name = name;
        this.runs = runs;
        this.firstSeed = firstSeed;
    }

    /** One run of a test, which must derive all of its randomness from the seed. */
    @FunctionalInterface
    public interface Run {
        void run(long seed) throws Exception;
    }

    /**
     * @param name a short description for the output
     * @param runs the number of runs in the default build
     * @param tortureRuns the number of runs under {@code -Ptorture}
     */
    public static Campaign of(String name, int runs, int tortureRuns) {
        long first = Long.getLong("raftkv.seed", TORTURE ? System.currentTimeMillis() : 1);
        return new Campaign(name, Integer.getInteger("raftkv.runs", scaled(runs, tortureRuns)), first);
    }

    /** Returns {@code tortureValue} under {@code -Ptorture}, and {@code value} otherwise. */
    public static int scaled(int value, int tortureValue) {
        return TORTURE ? tortureValue : value;
    }

    public long firstSeed() {
        return firstSeed;
    }

    /** Runs the seeds in order and stops at the first failure, whose message names the seed. */
    public void forEachSeed(Run run) {
        forEachSeed(() -> true, run);
    }

    /** Continues with further seeds until the runs have covered every outcome, which a few fresh seeds may not do. */
    public void forEachSeed(BooleanSupplier covered, Run run) {
        announce();
        long started = System.nanoTime();
        long end = firstSeed + runs;
        long seed = firstSeed;
        for (; seed < end || (seed < end + EXTRA_RUNS_MAX && !covered.getAsBoolean()); seed++) {
            try {
                run.run(seed);
            } catch (Exception | AssertionError failure) {
                throw new AssertionError(
                        name + " failed with seed " + seed + "; repeat with -Draftkv.seed=" + seed
                                + " -Draftkv.runs=1: " + failure.getMessage(),
                        failure);
            }
        }
        double seconds = (System.nanoTime() - started) / 1e9;
        System.out.printf(Locale.ROOT, "%s: %d runs passed in %.1f s%n", name, seed - firstSeed, seconds);
    }

    private void announce() {
        System.out.printf(Locale.ROOT, "%s: %d runs, seeds %d to %d%n", name, runs, firstSeed, firstSeed + runs - 1);
    }
}
