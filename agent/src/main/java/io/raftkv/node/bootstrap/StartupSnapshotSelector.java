package io.raftkv.node.bootstrap;

import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotCandidate;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.snapshot.SnapshotSelection;
import io.raftkv.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects and verifies the snapshot to start from. Never falls back to older data merely because a newer snapshot is
 * corrupt.
 */
final class StartupSnapshotSelector {
    private StartupSnapshotSelector() {}

    /**
     * @param member the node's identity if {@code raft/} is intact; otherwise the node may bootstrap from an
     *     operator-supplied snapshot
     */
    static SnapshotSelection choose(SnapshotStore store, Optional<StoredIdentity> member, Optional<WalSummary> log)
            throws IOException {
        SnapshotSelection choice = member.isPresent() ? forMember(store, member.get(), log) : store.choose();
        return rejectIfOutdated(choice, log);
    }

    /**
     * Selects the member's highest snapshot that its log continues. An operator-supplied snapshot is considered only if
     * the member has none of its own, because the Raft group determines a member's data.
     */
    private static SnapshotSelection forMember(SnapshotStore store, StoredIdentity identity, Optional<WalSummary> log)
            throws IOException {
        List<SnapshotCandidate> candidates = new ArrayList<>(store.candidates());
        candidates.sort((a, b) -> Boolean.compare(a.broughtIn(), b.broughtIn()));
        Optional<SnapshotCandidate> chosen = Optional.empty();
        List<SnapshotCandidate> others = new ArrayList<>();
        for (SnapshotCandidate candidate : candidates) {
            boolean eligible = chosen.isEmpty() && isUsableFor(identity, log, candidate);
            SnapshotCandidate checked = eligible ? store.verifyForStartup(candidate) : candidate;
            if (eligible && checked.isUsable()) {
                chosen = Optional.of(checked);
            } else {
                others.add(checked);
            }
        }
        return new SnapshotSelection(
                chosen.flatMap(SnapshotCandidate::snapshot),
                chosen.map(SnapshotCandidate::broughtIn).orElse(false),
                others);
    }

    static boolean isUsableFor(StoredIdentity identity, Optional<WalSummary> log, SnapshotCandidate candidate) {
        if (!candidate.isUsable()) {
            return false;
        }
        SnapshotManifest manifest = candidate.snapshot().orElseThrow().manifest();
        boolean ownHistory = manifest.clusterId().equals(identity.clusterId()) && manifest.epoch() <= identity.epoch();
        WalContinuity walContinuity =
                log.map(facts -> facts.continuityWith(manifest)).orElse(WalContinuity.BEHIND);
        return ownHistory
                && (walContinuity == WalContinuity.CONTINUES
                        || (walContinuity == WalContinuity.BEHIND && !candidate.broughtIn()));
    }

    /**
     * Rejects the chosen snapshot if a newer one is corrupt and the log does not reach that snapshot's index. The node
     * would otherwise silently revert to older data.
     */
    private static SnapshotSelection rejectIfOutdated(SnapshotSelection choice, Optional<WalSummary> log) {
        if (choice.chosen().isEmpty()) {
            return choice;
        }
        PublishedSnapshot chosen = choice.chosen().get();
        long lastLogIndex = log.filter(facts -> facts.continuityWith(chosen.manifest()) == WalContinuity.CONTINUES)
                .map(WalSummary::lastIndex)
                .orElse(0L);
        Optional<SnapshotCandidate> newerCorrupt = choice.others().stream()
                .filter(other -> !other.isUsable() && other.broughtIn() == choice.broughtIn())
                .filter(other -> other.index() > chosen.manifest().index() && other.index() > lastLogIndex)
                .findFirst();
        if (newerCorrupt.isEmpty()) {
            return choice;
        }
        String corruptName = newerCorrupt.get().directory().getFileName().toString();
        String reason = "is intact but older than " + corruptName
                + ", and the log does not cover the entries between them. To use the older snapshot anyway, move "
                + corruptName + " away";
        SnapshotCandidate rejected =
                new SnapshotCandidate(chosen.directory(), Optional.of(chosen), "", choice.broughtIn()).rejected(reason);
        return new SnapshotSelection(
                Optional.empty(),
                false,
                Stream.concat(choice.others().stream(), Stream.of(rejected)).toList());
    }

    /** @param unexpectedFiles the entries in {@code snapshots/} that are not snapshots */
    static SnapshotDirStatus classify(SnapshotSelection choice, boolean member, List<Path> unexpectedFiles) {
        if (choice.chosen().isPresent()) {
            return choice.broughtIn() ? SnapshotDirStatus.BROUGHT_IN : SnapshotDirStatus.VALID;
        }
        if (!member) {
            return choice.others().isEmpty() && unexpectedFiles.isEmpty()
                    ? SnapshotDirStatus.ABSENT
                    : SnapshotDirStatus.INVALID;
        }
        // An operator-supplied snapshot is not part of a member's data, but its own corrupt snapshot may be.
        boolean onlyForeign = choice.others().stream().allMatch(other -> other.isUsable() || other.broughtIn())
                && choice.others().stream().anyMatch(SnapshotCandidate::isUsable);
        return choice.others().isEmpty() || onlyForeign ? SnapshotDirStatus.ABSENT : SnapshotDirStatus.INVALID;
    }

    /** Describes the selection for the operator. */
    static String describe(SnapshotSelection choice, List<Path> unexpectedFiles) {
        if (choice.chosen().isPresent()) {
            SnapshotManifest manifest = choice.chosen().get().manifest();
            return "snapshot " + choice.chosen().get().directory().getFileName()
                    + (choice.broughtIn() ? " (copied in by an operator, verified)" : "")
                    + " of cluster " + manifest.clusterId() + " epoch " + manifest.epoch() + ", "
                    + manifest.keyCount() + " keys, as of "
                    + Instant.ofEpochMilli(manifest.stampMillis());
        }
        String all = Stream.concat(
                        choice.others().stream().map(StartupSnapshotSelector::describe),
                        unexpectedFiles.stream()
                                .map(path -> path.getFileName() + ": is not a snapshot-<index>/ directory"))
                .collect(Collectors.joining(", "));
        return all.isEmpty() ? "no snapshots" : all;
    }

    private static String describe(SnapshotCandidate other) {
        return other.directory().getFileName() + ": "
                + (other.isUsable()
                        ? "ends at entry " + other.index() + ", and no intact log on this node continues from there"
                        : other.problem());
    }
}
