package io.raftkv.snapshot;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A {@code snapshot-…} directory found on disk, which may be unusable.
 *
 * @param snapshot empty if the snapshot must not be used
 * @param problem the reason why it is unusable, or an empty string
 * @param broughtIn whether an operator copied it in or modified its files
 */
public record SnapshotCandidate(
        Path directory, Optional<PublishedSnapshot> snapshot, String problem, boolean broughtIn) {
    /** Allows at most 18 digits, so that the index always fits in a long. */
    private static final Pattern NAME = Pattern.compile("snapshot-([0-9]{1,18})");

    /** Orders by descending epoch, term and index. Unusable snapshots come last, by name. */
    static final Comparator<SnapshotCandidate> HIGHEST_FIRST = Comparator.comparing(SnapshotCandidate::isUsable)
            .thenComparing(candidate ->
                    candidate.snapshot.map(s -> s.manifest().epoch()).orElse(0L))
            .thenComparing(candidate ->
                    candidate.snapshot.map(s -> s.manifest().term()).orElse(0L))
            .thenComparing(candidate ->
                    candidate.snapshot.map(s -> s.manifest().index()).orElse(0L))
            .reversed()
            .thenComparing(SnapshotCandidate::directory);

    public boolean isUsable() {
        return snapshot.isPresent();
    }

    /** Returns the snapshot's index from its manifest or directory name, or 0 if neither has it. */
    public long index() {
        return snapshot.map(published -> published.manifest().index()).orElseGet(this::indexFromName);
    }

    private long indexFromName() {
        Matcher matcher = NAME.matcher(directory.getFileName().toString());
        return matcher.matches() ? Long.parseLong(matcher.group(1)) : 0;
    }

    /** Returns a copy that is marked unusable. */
    public SnapshotCandidate rejected(String reason) {
        return new SnapshotCandidate(directory, Optional.empty(), reason, broughtIn);
    }
}
