package io.raftkv.backup;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Recognizes an etcd snapshot, which users mistake for a backup or an export. */
public final class EtcdSnapshotHeader {
    /** An etcd snapshot is a bbolt database, which has this magic number after its first page header. */
    private static final int BBOLT_MAGIC = 0xED0CDAED;

    private static final int BBOLT_MAGIC_OFFSET = 16;

    private EtcdSnapshotHeader() {}

    /** @param start the file's first bytes */
    public static boolean matches(byte[] start) {
        return start.length >= BBOLT_MAGIC_OFFSET + Integer.BYTES
                && ByteBuffer.wrap(start).order(ByteOrder.LITTLE_ENDIAN).getInt(BBOLT_MAGIC_OFFSET) == BBOLT_MAGIC;
    }
}
