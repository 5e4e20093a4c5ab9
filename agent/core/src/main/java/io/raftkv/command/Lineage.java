package io.raftkv.command;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.raftkv.util.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The starts of a log's terms, which identify its history by content. A restored, reverted or copied data directory
 * reuses epochs, terms and indexes, but it always starts a new term, and that term gets another fingerprint.
 *
 * <p>A lineage may lack any term, for example one that an older version applied. It can therefore prove that two logs
 * differ, but not that they are equal. See {@code agent/docs/adr/0011-backup-branches.md}.
 *
 * @param starts the epoch's first term and the most recent terms, oldest first
 */
public record Lineage(List<TermStart> starts) {
    public static final Lineage UNKNOWN = new Lineage(List.of());

    static final int TERMS_MAX = 64;

    public Lineage {
        Check.argument(starts.size() <= TERMS_MAX, "the lineage has more than %s terms", TERMS_MAX);
        starts = List.copyOf(starts);
    }

    /** Parses the result of {@link #toString}. */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public static Lineage parse(String text) {
        return text.isEmpty()
                ? UNKNOWN
                : new Lineage(Stream.of(text.split(" ", TERMS_MAX))
                        .map(TermStart::parse)
                        .toList());
    }

    public Lineage plus(TermStart start) {
        List<TermStart> extended = new ArrayList<>(starts);
        extended.add(start);
        if (extended.size() > TERMS_MAX) {
            extended.remove(1); // The first term stays, because it distinguishes two restores of one backup.
        }
        return new Lineage(extended);
    }

    /** Returns the lineage of an epoch that begins in the current term. */
    public Lineage forNewEpoch() {
        return new Lineage(starts.stream()
                .skip(Math.max(0, starts.size() - 1))
                .map(TermStart::beginningEpoch)
                .toList());
    }

    /** Returns the lineage without the terms that start after the index. */
    public Lineage upTo(long index) {
        return new Lineage(starts.stream()
                .filter(start -> start.position().index() <= index)
                .toList());
    }

    /** Returns whether an epoch with this lineage cannot contain the position. */
    public boolean contradicts(LogPosition position) {
        return starts.stream().anyMatch(start -> start.contradicts(position) || start.beginsEpochAfter(position));
    }

    /** Returns whether both lineages record the same start of the term, so that the logs are equal up to that start. */
    public boolean sharesStartOf(long term, Lineage other) {
        return starts.stream()
                .filter(start -> start.position().term() == term)
                .anyMatch(start -> other.starts.stream()
                        .anyMatch(same -> same.position().equals(start.position()) && !same.contradicts(start)));
    }

    /** Returns whether one log cannot have both lineages. */
    public boolean contradicts(Lineage other) {
        return !equals(other)
                && starts.stream().anyMatch(start -> other.starts.stream().anyMatch(start::contradicts));
    }

    @JsonValue
    @Override
    public String toString() {
        return starts.stream().map(TermStart::toString).collect(Collectors.joining(" "));
    }
}
