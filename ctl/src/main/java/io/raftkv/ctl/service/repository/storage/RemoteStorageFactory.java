package io.raftkv.ctl.service.repository.storage;

import io.raftkv.ctl.base.context.RepositoryAddress;
import java.util.Map;

/** Opens one kind of remote storage. */
public interface RemoteStorageFactory {
    /**
     * Opens the storage without sending any request.
     *
     * @param environment this process's environment
     * @param location the location for display and for {@code --repo}
     * @param copies the local cache in which archives are written and read
     */
    RepositoryStorage open(
            RepositoryAddress address, Map<String, String> environment, String location, LocalArchiveCache copies);
}
