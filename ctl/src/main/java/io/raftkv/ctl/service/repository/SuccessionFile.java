package io.raftkv.ctl.service.repository;

import io.raftkv.api.Json;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Stores a repository's {@link Succession}s and {@link Rollback}s. A record that is lost, to corruption or to a concurrent update, only makes
 * pruning keep more backups and a restore ask for a choice. The file therefore needs no lock.
 */
public record SuccessionFile(Repository repository) {
    static final String NAME = "successions.json";

    private static final int FORMAT_VERSION = 1;

    /** The oldest records are dropped, so that the file stays below the size limit for small files. */
    private static final int RECORDS_MAX = 128;

    /** @param rollbacks absent before version 1.4.0 */
    private record Contents(int formatVersion, List<Succession> successions, List<Rollback> rollbacks) {
        static final Contents EMPTY = new Contents(FORMAT_VERSION, List.of(), List.of());

        Contents {
            successions = List.copyOf(successions);
            rollbacks = rollbacks == null ? List.of() : List.copyOf(rollbacks);
        }
    }

    private Contents read() throws IOException {
        Optional<byte[]> bytes = repository.storage().read(NAME);
        try {
            Contents contents = bytes.isEmpty() ? null : Json.mapper().readValue(bytes.get(), Contents.class);
            return contents == null || contents.formatVersion() != FORMAT_VERSION ? Contents.EMPTY : contents;
        } catch (IOException corrupt) {
            return Contents.EMPTY;
        }
    }

    BranchTree treeOf(List<CatalogEntry> entries) throws IOException {
        Contents contents = read();
        return BranchTree.of(entries, contents.successions(), contents.rollbacks());
    }

    /** Applies a change to the repository's tree, stores its records if they differ, and returns the changed tree. */
    public BranchTree update(UnaryOperator<BranchTree> change) throws IOException {
        BranchTree before = BranchTree.read(repository);
        BranchTree after = change.apply(before);
        if (!after.successions().equals(before.successions())
                || !after.rollbacks().equals(before.rollbacks())) {
            write(after.successions(), after.rollbacks());
        }
        return after;
    }

    /** Adds the records of a repository whose backups were copied here. */
    public void copyFrom(Repository source) throws IOException {
        Contents copied = new SuccessionFile(source).read();
        if (copied.equals(Contents.EMPTY)) {
            return;
        }
        Contents own = read();
        if (!own.successions().containsAll(copied.successions())
                || !own.rollbacks().containsAll(copied.rollbacks())) {
            write(union(own.successions(), copied.successions()), union(own.rollbacks(), copied.rollbacks()));
        }
    }

    private void write(List<Succession> successions, List<Rollback> rollbacks) throws IOException {
        repository
                .storage()
                .put(NAME, Json.bytes(new Contents(FORMAT_VERSION, newest(successions), newest(rollbacks))));
    }

    private static <T> List<T> union(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).distinct().toList();
    }

    private static <T> List<T> newest(List<T> records) {
        return records.subList(Math.max(0, records.size() - RECORDS_MAX), records.size());
    }
}
