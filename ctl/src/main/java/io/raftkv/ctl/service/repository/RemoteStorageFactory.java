package io.raftkv.ctl.service.repository;

import io.raftkv.ctl.base.context.RepositoryAddress;
import java.util.Map;

/** One kind of remote place. */
public interface RemoteStorageFactory {
    /**
     * Sends nothing yet.
     *
     * @param environment of this process
     * @param location for people, and for {@code --repo}
     * @param copies where archives are made and read
     */
    RepositoryStorage open(
            RepositoryAddress address, Map<String, String> environment, String location, LocalArchiveCache copies);
}
