package io.raftkv.ctl.service.repository;

import io.raftkv.ctl.base.host.ProcessIdentity;
import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import io.raftkv.ctl.service.repository.storage.StorageItem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Simulates a process that is killed after a number of storage changes, so that all later calls fail. Its locks and
 * markers name a process that does not exist, so other clients can take them over without waiting.
 */
public final class CrashingStorage extends ForwardingStorage {
    private int remainingChanges;

    /** @param changes the number of changes that succeed */
    public CrashingStorage(RepositoryStorage storage, int changes) {
        super(storage);
        this.remainingChanges = changes;
    }

    public boolean isDead() {
        return remainingChanges < 0;
    }

    private void countChange() throws IOException {
        if (remainingChanges >= 0) {
            remainingChanges--;
        }
        requireAlive();
    }

    private void requireAlive() throws IOException {
        if (isDead()) {
            throw new IOException("killed");
        }
    }

    private static byte[] withDeadHolder(byte[] content) throws IOException {
        Optional<RepositoryLockHolder> holder = RepositoryLockHolder.decode(content);
        if (holder.isEmpty() || holder.get().process() == null) {
            return content;
        }
        RepositoryLockHolder known = holder.get();
        ProcessIdentity self = known.process();
        return new RepositoryLockHolder(
                        known.operation(),
                        known.exclusive(),
                        known.user(),
                        known.host(),
                        new ProcessIdentity(self.pid(), self.startTicks() + 1, self.bootId()),
                        known.pidNamespace(),
                        known.sinceMillis(),
                        known.schedule(),
                        known.subject(),
                        known.parent())
                .encode();
    }

    @Override
    public List<StorageItem> list(String directory) throws IOException {
        requireAlive();
        return super.list(directory);
    }

    @Override
    public Optional<byte[]> read(String name) throws IOException {
        requireAlive();
        return super.read(name);
    }

    @Override
    public boolean create(String name, byte[] content) throws IOException {
        countChange();
        return super.create(name, withDeadHolder(content));
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        countChange();
        super.put(name, content);
    }

    @Override
    public boolean refresh(String name, byte[] content) throws IOException {
        requireAlive();
        return super.refresh(name, withDeadHolder(content));
    }

    @Override
    public boolean delete(String name) throws IOException {
        countChange();
        return super.delete(name);
    }

    @Override
    public boolean revoke(String name) throws IOException {
        countChange();
        return super.revoke(name);
    }

    @Override
    public Path stage(String archive) throws IOException {
        requireAlive();
        return super.stage(archive);
    }

    @Override
    public void uploadStaged(String archive) throws IOException {
        countChange();
        super.uploadStaged(archive);
    }

    @Override
    public void publish(String archive) throws IOException {
        countChange();
        super.publish(archive);
    }

    @Override
    public void discard(String archive) throws IOException {
        countChange();
        super.discard(archive);
    }
}
