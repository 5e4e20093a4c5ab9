package io.raftkv.damage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.raftkv.api.AgentExitCode;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Damages copies of a stopped node's data directory, starts a node on each copy, and checks the outcome. */
final class DamageTrial {
    /** The possible outcomes of starting on corrupt data. */
    enum Outcome {
        SAME_DATA,
        CLEAN_PREFIX,
        REFUSED
    }

    /** Gives each trial a unique directory, because a failed trial may leave its directory open. */
    private static final AtomicInteger TRIALS = new AtomicInteger();

    private final StoppedNode node;
    private final Path workDirectory;
    private final Map<Outcome, Integer> outcomeCounts = new EnumMap<>(Outcome.class);

    DamageTrial(StoppedNode node, Path workDirectory) {
        this.node = node;
        this.workDirectory = workDirectory;
    }

    /** Returns the number of trials with each outcome. */
    Map<Outcome, Integer> outcomeCounts() {
        return outcomeCounts;
    }

    /** Applies the damage to a fresh copy, starts a node on it, and asserts that the outcome is safe. */
    Outcome of(Damage damage) throws Exception {
        Path data = workDirectory.resolve("trial-" + TRIALS.incrementAndGet());
        TreeCopy.of(node.data, data);
        damage.corruption().apply(data);
        Map<String, String> before = TreeCopy.digests(data);
        DamagedRestartResult.OfflineCheck check = DamagedRestartResult.OfflineCheck.of(data);
        DamagedRestartResult restart = restart(damage, data);
        Outcome outcome = restart.refusal().isPresent()
                ? verifyRefusal(damage, restart.refusal().get(), check, data, before)
                : verifyStart(damage, restart, check);
        outcomeCounts.merge(outcome, 1, Integer::sum);
        new LocalDisk().deleteTree(data);
        return outcome;
    }

    private static DamagedRestartResult restart(Damage damage, Path data) {
        try {
            return DamagedRestartResult.of(data);
        } catch (Exception e) {
            return fail(damage + ": neither started nor refused", e);
        }
    }

    private static Outcome verifyRefusal(
            Damage damage,
            String message,
            DamagedRestartResult.OfflineCheck check,
            Path data,
            Map<String, String> before)
            throws IOException {
        assertThat(message).as(damage.description()).contains("Remedy: ").doesNotContain("\tat ");
        requireFileNamed(damage, message);
        assertThat(check.exitCode())
                .as("%s: startup was refused, and offline check printed\n%s", damage, check.text())
                .isEqualTo(AgentExitCode.DAMAGED.value());
        requireFileNamed(damage, check.text());
        Map<String, String> after = TreeCopy.digests(data);
        Stream.of(before, after).forEach(files -> files.keySet().removeIf(DamageTrial::isChangedByEveryStart));
        assertThat(after).as("%s: files after the refused start", damage).isEqualTo(before);
        return Outcome.REFUSED;
    }

    /** Startup changes the lock file and increments the boot counter before it decides whether to refuse. */
    private static boolean isChangedByEveryStart(String file) {
        return file.equals("LOCK") || file.equals("raft/identity");
    }

    private static void requireFileNamed(Damage damage, String text) {
        assertThat(Stream.of(damage.names()).anyMatch(text::contains))
                .as("%s: the damaged file must be named in: %s", damage, text)
                .isTrue();
    }

    private Outcome verifyStart(Damage damage, DamagedRestartResult restart, DamagedRestartResult.OfflineCheck check) {
        assertThat(check.exitCode())
                .as("%s: the node started, and offline check printed\n%s", damage, check.text())
                .isIn(AgentExitCode.OK.value(), AgentExitCode.DEGRADED.value());
        assertThat(restart.identity().orElseThrow())
                .as(damage.description())
                .usingRecursiveComparison()
                .ignoringFields("bootCounter")
                .isEqualTo(node.identity);
        assertThat(restart.termAndVote()).as(damage.description()).contains(node.termAndVote);
        restart.manifest()
                .ifPresent(manifest ->
                        assertThat(node.manifests).as(damage.description()).contains(manifest));
        assertThat(restart.content())
                .as("%s: content at %s", damage, restart.lastIndex())
                .isEqualTo(node.contentAt(restart.lastIndex()));
        if (restart.lastIndex() == node.lastIndex()) {
            return Outcome.SAME_DATA;
        }
        assertThat(damage.prefix())
                .as("%s: the log ends at index %s instead of %s", damage, restart.lastIndex(), node.lastIndex())
                .hasValue(restart.lastIndex());
        return Outcome.CLEAN_PREFIX;
    }
}
