package io.raftkv.ctl.service.repository;

import java.io.IOException;

/** A place that can stop to answer signs of life, as a mount does whose server is away. */
final class StallingStorage extends ForwardingStorage {
    private volatile boolean stopped;

    StallingStorage(RepositoryStorage storage) {
        super(storage);
    }

    void stop() {
        stopped = true;
    }

    void goOn() {
        stopped = false;
    }

    @Override
    public boolean refresh(String name, byte[] content) throws IOException {
        if (stopped) {
            throw new IOException("the server is away");
        }
        return super.refresh(name, content);
    }
}
