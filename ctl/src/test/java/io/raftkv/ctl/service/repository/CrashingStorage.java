package io.raftkv.ctl.service.repository;

import io.raftkv.ctl.base.host.ProcessIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A place whose user is killed after some changes, and then does nothing any more. Locks and marks name a process that
 * is gone, so that others find the user dead without waiting.
 */
public final class CrashingStorage extends ForwardingStorage {
    private int left;

    /** @param changes that succeed */
    public CrashingStorage(RepositoryStorage storage, int changes) {
        super(storage);
        this.left = changes;
    }

    public boolean isDead() {
        return left < 0;
    }

    private void change() throws IOException {
        if (left >= 0) {
            left--;
        }
        requireAlive();
    }

    private void requireAlive() throws IOException {
        if (isDead()) {
            throw new IOException("killed");
        }
    }

    private static byte[] ofTheDead(byte[] content) throws IOException {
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
        change();
        return super.create(name, ofTheDead(content));
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        change();
        super.put(name, content);
    }

    @Override
    public boolean refresh(String name, byte[] content) throws IOException {
        requireAlive();
        return super.refresh(name, ofTheDead(content));
    }

    @Override
    public boolean delete(String name) throws IOException {
        change();
        return super.delete(name);
    }

    @Override
    public boolean revoke(String name) throws IOException {
        change();
        return super.revoke(name);
    }

    @Override
    public Path stage(String archive) throws IOException {
        requireAlive();
        return super.stage(archive);
    }

    @Override
    public void uploadStaged(String archive) throws IOException {
        change();
        super.uploadStaged(archive);
    }

    @Override
    public void publish(String archive) throws IOException {
        change();
        super.publish(archive);
    }

    @Override
    public void discard(String archive) throws IOException {
        change();
        super.discard(archive);
    }
}
