package io.raftkv.ctl.feature.upgrade;

import io.raftkv.api.ExitCode;
import io.raftkv.api.node.VersionResponse;
import io.raftkv.command.FormatVersions;
import io.raftkv.ctl.base.output.CtlException;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A feature whose use permanently raises the versions of the command and snapshot formats. */
enum DowngradeBarrier {
    // Newest first: a format version proves only that its own feature is used, and not the older features.
    NESTING(
            FormatVersions.NESTING,
            "an etcd client uses a nested transaction",
            "nested transactions have been enabled",
            "nested transactions were enabled"),
    HISTORY(
            FormatVersions.HISTORY,
            "the revision history is enabled",
            "the revision history has been enabled",
            "the revision history was enabled"),
    CONSUL(
            FormatVersions.CONSUL,
            "the Consul API is enabled",
            "the Consul API has been enabled",
            "the Consul API was enabled"),
    TTL(
            FormatVersions.TTL,
            "a client uses a TTL or a session",
            "a TTL or a session has been used",
            "the first TTL or session was used");

    private static final List<String> FORMATS = List.of("command", "snapshot");

    private final int version;
    private final String trigger;
    private final String reason;
    private final String firstUse;

    DowngradeBarrier(int version, String trigger, String reason, String firstUse) {
        this.version = version;
        this.trigger = trigger;
        this.reason = reason;
        this.firstUse = firstUse;
    }

    /**
     * Describes the actions that would prevent a downgrade to a version, if there are any.
     *
     * @param canRead tests whether that version can read a given format and format version
     */
    static Optional<String> triggers(BiPredicate<String, Integer> canRead) {
        return unsupported(canRead).map(barrier -> barrier.trigger).reduce((newer, older) -> older + ", or " + newer);
    }

    /**
     * Rejects a version that lacks a feature that the cluster uses.
     *
     * @param canRead tests whether that version can read a given format and format version
     * @param program the version's display name
     */
    static void requireNone(
            String node, VersionResponse current, BiPredicate<String, Integer> canRead, String program) {
        List<DowngradeBarrier> used = unsupported(canRead)
                .filter(barrier -> barrier.isUsedBy(current))
                .toList();
        if (!used.isEmpty()) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    used.get(0).reason + " in this cluster, so " + program + " cannot read the data on " + node
                            + ", even if you delete keys",
                    "stay on this version, or create a new cluster with the earlier version and"
                            + " load it with kv export and kv import, or from a backup taken "
                            + used.stream()
                                    .map(barrier -> "before " + barrier.firstUse)
                                    .collect(Collectors.joining(" and "))
                            + (used.size() > 1 ? ", whichever of these happened" : "") + " (runbook page upgrade)");
        }
    }

    private static Stream<DowngradeBarrier> unsupported(BiPredicate<String, Integer> canRead) {
        return Stream.of(values())
                .filter(barrier -> FORMATS.stream().anyMatch(format -> !canRead.test(format, barrier.version)));
    }

    private boolean isUsedBy(VersionResponse agent) {
        return FORMATS.stream().anyMatch(format -> agent.formats().getOrDefault(format, 0) >= version);
    }
}
