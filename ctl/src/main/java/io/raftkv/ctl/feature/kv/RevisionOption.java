package io.raftkv.ctl.feature.kv;

import io.raftkv.ctl.base.output.CtlException;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The {@code --revision} option of {@code kv get} and {@code kv list}. */
final class RevisionOption {
    @Option(
            names = "--revision",
            paramLabel = "N",
            description = "Read the state at this revision. Needs the revision history, and exits with code 6 if the"
                    + " revision has been compacted.")
    private Long revision;

    Optional<Long> value() {
        if (revision != null && revision < 1) {
            throw CtlException.usage("--revision must be at least 1");
        }
        return Optional.ofNullable(revision);
    }
}
