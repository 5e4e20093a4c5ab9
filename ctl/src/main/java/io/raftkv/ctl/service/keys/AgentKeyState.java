package io.raftkv.ctl.service.keys;

import io.raftkv.api.ErrorCode;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.KeyQuery;
import io.raftkv.ctl.base.client.StoredEntry;
import java.util.Optional;

/**
 * The keys that an agent serves.
 *
 * @param revision empty for the live keys, which are listed by a {@link KeyScan}.
 *     At a revision, TTLs count from now, because the history does not record the service clock
 */
public record AgentKeyState(AgentClient client, Optional<Long> revision) implements KeyState {
    public AgentKeyState(AgentClient client) {
        this(client, Optional.empty());
    }

    @Override
    public KeyCursor list(String prefix) {
        if (revision.isEmpty()) {
            return new KeyScan(client, prefix);
        }
        KeyQuery query = KeyQuery.ofPrefix(Optional.of(prefix), true, KeyPager.firstPageSize(true));
        KeyPager pages = new KeyPager(client::keys, query.atRevision(revision.get()), 0);
        return () -> pages.next().map(KeyRecord::parse);
    }

    @Override
    public Optional<KeyRecord> get(byte[] key) {
        try {
            StoredEntry entry =
                    revision.isPresent() ? client.readAt(key, revision.get(), false) : client.read(key, false);
            return Optional.of(new KeyRecord(key, entry.value(), entry.revision(), entry.life(), entry.flags()));
        } catch (AgentException e) {
            if (e.errorCode() == ErrorCode.KEY_NOT_FOUND) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
