package io.raftkv.ctl.feature.backup.create;

import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import java.io.Closeable;

/**
 * Owns a repository's storage, and can replace it together with its credentials, connections, caches and temporary
 * files.
 */
final class ReopenableStorage implements Closeable {
    private final Invocation invocation;
    private final RepositoryAddress address;
    private volatile Opened current;

    /** @param resources owns everything that the storage has allocated */
    private record Opened(RepositoryStorage storage, Invocation resources) {}

    ReopenableStorage(Invocation invocation, RepositoryAddress address) {
        this.invocation = invocation;
        this.address = address;
        this.current = open();
    }

    /** Returns the storage, which is valid until the next {@link #reopen}. */
    RepositoryStorage current() {
        return current.storage();
    }

    /**
     * Replaces the storage without sending any request. Call only while no transfer is running.
     *
     * @throws CtlException if the settings are unusable, in which case the previous storage remains
     */
    void reopen() {
        Opened previous = current;
        current = open();
        previous.resources().close();
    }

    private Opened open() {
        Invocation resources = invocation.nested();
        try {
            return new Opened(RepositoryOption.storage(resources, address), resources);
        } catch (RuntimeException e) {
            resources.close();
            throw e;
        }
    }

    @Override
    public void close() {
        current.resources().close();
    }
}
