package io.raftkv.ctl.service.repository;

import io.raftkv.api.Json;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Stores a repository's {@link Succession}s. A record that is lost, to corruption or to a concurrent update, only makes
 * pruning keep more backups and a restore ask for a choice. The file therefore needs no lock.
 */
public record SuccessionFile(Repository repository) {
    static final String NAME = "successions.json";

    private static final int FORMAT_VERSION = 1;

    /** The oldest records are dropped, so that the file stays below the size limit for small files. */
    private static final int RECORDS_MAX = 128;

    private record Contents(int formatVersion, List<Succession> successions) {
        Contents {
            successions = List.copyOf(successions);
        }
    }

    List<Succession> read() throws IOException {
        Optional<byte[]> bytes = repository.storage().read(NAME);
        try {
            Contents contents = bytes.isEmpty() ? null : Json.mapper().readValue(bytes.get(), Contents.class);
            return contents == null || contents.formatVersion() != FORMAT_VERSION ? List.of() : contents.successions();
        } catch (IOException corrupt) {
            return List.of();
        }
    }

    /** Applies a change to the repository's tree, stores its records if they differ, and returns the changed tree. */
    public BranchTree update(UnaryOperator<BranchTree> change) throws IOException {
        BranchTree before = BranchTree.read(repository);
        BranchTree after = change.apply(before);
        if (!after.successions().equals(before.successions())) {
            write(after.successions());
        }
        return after;
    }

    /** Adds the records of a repository whose backups were copied here. */
    public void copyFrom(Repository source) throws IOException {
        List<Succession> copied = new SuccessionFile(source).read();
        if (copied.isEmpty()) {
            return;
        }
        List<Succession> own = read();
        if (!own.containsAll(copied)) {
            write(Stream.concat(own.stream(), copied.stream()).distinct().toList());
        }
    }

    private void write(List<Succession> successions) throws IOException {
        List<Succession> recent =
                successions.subList(Math.max(0, successions.size() - RECORDS_MAX), successions.size());
        repository.storage().put(NAME, Json.bytes(new Contents(FORMAT_VERSION, recent)));
    }
}
