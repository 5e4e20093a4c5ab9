package io.raftkv.ctl.base.context;

import io.raftkv.util.Check;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A backup repository that is configured under a name.
 *
 * @param address the location, which may be a path relative to the working directory
 * @param keyFile the key with which the archives are encrypted
 */
public record NamedRepository(String name, RepositoryAddress address, Optional<Path> keyFile) {
    public NamedRepository {
        Check.argument(name.matches("[A-Za-z0-9][A-Za-z0-9._-]*"), "'%s' is not a valid name for a repository", name);
    }

    /**
     * Returns whether all archives are encrypted according to the local configuration, without querying the repository.
     */
    public boolean isEncrypted() {
        return keyFile.isPresent();
    }
}
