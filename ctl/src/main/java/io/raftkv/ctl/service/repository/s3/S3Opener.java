package io.raftkv.ctl.service.repository.s3;

import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.ctl.service.repository.storage.LocalArchiveCache;
import io.raftkv.ctl.service.repository.storage.RemoteStorageFactory;
import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import java.util.Map;

/** Opens S3 repositories. {@link S3ClassLoader} instantiates this class by name. */
public final class S3Opener implements RemoteStorageFactory {
    @Override
    public RepositoryStorage open(
            RepositoryAddress address, Map<String, String> environment, String location, LocalArchiveCache copies) {
        return S3Storage.open(address, environment, location, copies);
    }
}
