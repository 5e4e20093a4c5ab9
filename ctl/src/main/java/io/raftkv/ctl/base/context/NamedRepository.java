package io.raftkv.ctl.base.context;

import io.raftkv.util.Check;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A repository of backups, as the operator named it.
 *
 * @param address may be a path that is relative to the working directory
 * @param keyFile with which its archives are encrypted
 */
public record NamedRepository(String name, RepositoryAddress address, Optional<Path> keyFile) {
    public NamedRepository {
        Check.argument(name.matches("[A-Za-z0-9][A-Za-z0-9._-]*"), "'%s' is not a valid name for a repository", name);
    }

    /** Whether all of its archives are, as this machine knows without asking the repository itself. */
    public boolean isEncrypted() {
        return keyFile.isPresent();
    }
}
