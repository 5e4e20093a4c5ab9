package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The system record that exists once the Consul API is enabled. Its presence means format version 3.
 *
 * @param floor the revision up to which {@link Tombstones} may be missing
 * @param tombstones the number of tombstones
 */
public record ConsulRecord(Bytes datacenter, long floor, long tombstones) {
    public static final Bytes KEY = Bytes.utf8("consul");

    public static Optional<ConsulRecord> read(KeySpaceReader state) {
        return Optional.ofNullable(state.get(KeyNamespace.SYSTEM, KEY)).map(ConsulRecord::decode);
    }

    public static ConsulRecord decode(StoredValue stored) {
        ByteBuffer source = ByteBuffer.wrap(stored.value().unsafeArray());
        long floor = source.getLong();
        long tombstones = source.getLong();
        byte[] datacenter = new byte[source.remaining()];
        source.get(datacenter);
        return new ConsulRecord(Bytes.wrap(datacenter), floor, tombstones);
    }

    StoredValue encode() {
        ByteBuffer target = ByteBuffer.allocate(2 * Long.BYTES + datacenter.length());
        target.putLong(floor).putLong(tombstones).put(datacenter.unsafeArray());
        return new StoredValue(0, Bytes.wrap(target.array()));
    }

    ConsulRecord withFloorAtLeast(long revision) {
        return new ConsulRecord(datacenter, Math.max(floor, revision), tombstones);
    }

    ConsulRecord plusTombstones(int count) {
        return new ConsulRecord(datacenter, floor, tombstones + count);
    }
}
