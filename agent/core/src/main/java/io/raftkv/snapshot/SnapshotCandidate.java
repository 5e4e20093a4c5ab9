package io.raftkv.snapshot;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A directory {@code snapshot-…} as it was found.
 *
 * @param snapshot absent when it must not be used
 * @param problem why not; empty when it may be used
 * @param broughtIn whether an operator, not this node, put it there or changed its files
 */
public record SnapshotCandidate(
        Path directory, Optional<PublishedSnapshot> snapshot, String problem, boolean broughtIn) {
    /** Of at most 18 digits, so that any of them is a number. */
    private static final Pattern NAME = Pattern.compile("snapshot-([0-9]{1,18})");

    /** Highest first: by epoch, then as Raft compares logs. Unusable ones come last, by name. */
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

    /**
     * The index at which it was made, as far as the manifest or the name says.
     *
     * @return 0 when neither does
     */
    public long index() {
        return snapshot.map(published -> published.manifest().index()).orElseGet(this::indexFromName);
    }

    private long indexFromName() {
        Matcher matcher = NAME.matcher(directory.getFileName().toString());
        return matcher.matches() ? Long.parseLong(matcher.group(1)) : 0;
    }

    /** The same, not to be used. */
    public SnapshotCandidate rejected(String reason) {
        return new SnapshotCandidate(directory, Optional.empty(), reason, broughtIn);
    }
}
