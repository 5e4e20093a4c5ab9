package io.raftkv.ctl.service.repository;

import io.raftkv.ctl.service.repository.storage.ObjectRetention;
import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import io.raftkv.ctl.service.repository.storage.StorageItem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Delegates to another storage, so that subclasses can override single operations. */
public abstract class ForwardingStorage implements RepositoryStorage {
    private final RepositoryStorage storage;

    protected ForwardingStorage(RepositoryStorage storage) {
        this.storage = storage;
    }

    @Override
    public boolean refresh(String name, byte[] content) throws IOException {
        return storage.refresh(name, content);
    }

    @Override
    public String location() {
        return storage.location();
    }

    @Override
    public List<StorageItem> list(String directory) throws IOException {
        return storage.list(directory);
    }

    @Override
    public Optional<ObjectRetention> retention() {
        return storage.retention();
    }

    @Override
    public Optional<byte[]> read(String name) throws IOException {
        return storage.read(name);
    }

    @Override
    public boolean create(String name, byte[] content) throws IOException {
        return storage.create(name, content);
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        storage.put(name, content);
    }

    @Override
    public boolean delete(String name) throws IOException {
        return storage.delete(name);
    }

    @Override
    public Optional<Path> directory() {
        return storage.directory();
    }

    @Override
    public boolean revoke(String name) throws IOException {
        return storage.revoke(name);
    }

    @Override
    public void uploadStaged(String archive) throws IOException {
        storage.uploadStaged(archive);
    }

    @Override
    public void release(String archive) throws IOException {
        storage.release(archive);
    }

    @Override
    public Path stage(String archive) throws IOException {
        return storage.stage(archive);
    }

    @Override
    public void publish(String archive) throws IOException {
        storage.publish(archive);
    }

    @Override
    public void discard(String archive) throws IOException {
        storage.discard(archive);
    }

    @Override
    public Path file(String archive) throws IOException {
        return storage.file(archive);
    }

    @Override
    public Path localPath(String archive) throws IOException {
        return storage.localPath(archive);
    }

    @Override
    public Optional<Long> size(String name) throws IOException {
        return storage.size(name);
    }
}
