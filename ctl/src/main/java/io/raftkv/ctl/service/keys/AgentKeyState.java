package io.raftkv.ctl.service.keys;

import io.raftkv.api.ErrorCode;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.KeyQuery;
import io.raftkv.ctl.base.client.StoredEntry;
import java.util.Optional;

/** The keys that an agent serves. In a live cluster, each page of a list is consistent, but the whole list is not. */
public record AgentKeyState(AgentClient client) implements KeyState {
    @Override
    public KeyCursor list(String prefix) {
        KeyPager pages =
                new KeyPager(client, KeyQuery.ofPrefix(Optional.of(prefix), true, KeyPager.firstPageSize(true)), 0);
        return () -> pages.next().map(KeyRecord::parse);
    }

    @Override
    public Optional<KeyRecord> get(byte[] key) {
        try {
            StoredEntry entry = client.read(key, false);
            return Optional.of(new KeyRecord(key, entry.value(), entry.revision(), entry.life(), entry.flags()));
        } catch (AgentException e) {
            if (e.errorCode() == ErrorCode.KEY_NOT_FOUND) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
