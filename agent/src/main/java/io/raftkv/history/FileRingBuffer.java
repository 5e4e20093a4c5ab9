package io.raftkv.history;

import io.raftkv.util.Checksum;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A ring buffer of fixed-size records in a region of a file. A record's number determines its slot, so there is no head
 * pointer to corrupt and a damaged record does not affect others. Not thread-safe.
 *
 * @param file the backing file; not a channel, because interrupting one reader would close a channel for all users
 */
record FileRingBuffer(RandomAccessFile file, long start, int slots, int recordBytes) {
    private static final byte VERSION = 1;
    /** Checksum, version and number. */
    private static final int HEADER_BYTES = 9;

    private static final int SLOTS_PER_READ = 512;

    long end() {
        return start + (long) slots * recordBytes;
    }

    /** Allocates a content buffer for {@link #put}. */
    ByteBuffer emptyContent() {
        return ByteBuffer.allocate(recordBytes - HEADER_BYTES);
    }

    void put(long number, ByteBuffer content) throws IOException {
        ByteBuffer record = ByteBuffer.allocate(recordBytes);
        record.putInt(0).put(VERSION).putInt((int) number).put(content.array());
        record.putInt(0, checksum(record.array(), 0));
        file.seek(start + Math.floorMod(number, slots) * (long) recordBytes);
        file.write(record.array());
    }

    Optional<RingBufferEntry> get(long number) throws IOException {
        return entry(read(Math.floorMod(number, slots), 1), 0).filter(entry -> entry.number() == number);
    }

    /** Passes each intact record to the reader and returns the number of damaged records. */
    int forEach(Consumer<RingBufferEntry> reader) throws IOException {
        byte[] unused = new byte[recordBytes];
        int damaged = 0;
        for (int first = 0; first < slots; first += SLOTS_PER_READ) {
            byte[] bytes = read(first, Math.min(SLOTS_PER_READ, slots - first));
            for (int offset = 0; offset < bytes.length; offset += recordBytes) {
                if (!Arrays.equals(bytes, offset, offset + recordBytes, unused, 0, recordBytes)) {
                    Optional<RingBufferEntry> entry = entry(bytes, offset);
                    entry.ifPresent(reader);
                    damaged += entry.isEmpty() ? 1 : 0;
                }
            }
        }
        return damaged;
    }

    /** Reads consecutive slots. Slots beyond the end of the file are returned as unused. */
    private byte[] read(int slot, int count) throws IOException {
        byte[] bytes = new byte[count * recordBytes];
        long position = start + (long) slot * recordBytes;
        file.seek(position);
        file.readFully(bytes, 0, (int) Math.max(0, Math.min(bytes.length, file.length() - position)));
        return bytes;
    }

    private Optional<RingBufferEntry> entry(byte[] bytes, int offset) {
        ByteBuffer record = ByteBuffer.wrap(bytes, offset, recordBytes);
        return record.getInt() == checksum(bytes, offset) && record.get() == VERSION
                ? Optional.of(new RingBufferEntry(Integer.toUnsignedLong(record.getInt()), record.slice()))
                : Optional.empty();
    }

    private int checksum(byte[] bytes, int offset) {
        return Checksum.crc32c(bytes, offset + Integer.BYTES, recordBytes - Integer.BYTES);
    }
}
