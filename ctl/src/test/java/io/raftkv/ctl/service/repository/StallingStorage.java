package io.raftkv.ctl.service.repository;

import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import java.io.IOException;

/** A storage whose lock refreshes can be made to fail, like those on a mount whose server is unreachable. */
final class StallingStorage extends ForwardingStorage {
    private volatile boolean stalled;

    StallingStorage(RepositoryStorage storage) {
        super(storage);
    }

    void stall() {
        stalled = true;
    }

    void resume() {
        stalled = false;
    }

    @Override
    public boolean refresh(String name, byte[] content) throws IOException {
        if (stalled) {
            throw new IOException("the server is away");
        }
        return super.refresh(name, content);
    }
}
