package io.raftkv.disk;

import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.BooleanSupplier;

/** Holds two versions of a file's content: the version that readers see, and the version that is synced to disk. */
final class SimulatedInode implements SimulatedDirectoryTree.Node {
    private static final int BLOCK_BYTES = 512;

    private byte[] current = new byte[0];
    private int currentSize;
    private byte[] durable = new byte[0];
    private int durableSize;
    private final BitSet dirtyBlocks = new BitSet();
    private FileTime modified;
    private FileTime durableModified;

    SimulatedInode(FileTime now) {
        modified = now;
        durableModified = now;
    }

    @Override
    public FileTime modified() {
        return modified;
    }

    int size() {
        return currentSize;
    }

    byte[] content() {
        return Arrays.copyOf(current, currentSize);
    }

    int read(byte[] target, long position) {
        if (position >= currentSize) {
            return target.length == 0 ? 0 : -1;
        }
        int count = (int) Math.min(target.length, currentSize - position);
        System.arraycopy(current, (int) position, target, 0, count);
        return count;
    }

    void write(byte[] source, int count, long position, FileTime now) {
        if (count == 0) {
            return;
        }
        modified = now;
        int end = Math.toIntExact(position + count);
        current = ensureCapacity(current, end);
        System.arraycopy(source, 0, current, (int) position, count);
        currentSize = Math.max(currentSize, end);
        dirtyBlocks.set((int) position / BLOCK_BYTES, (end - 1) / BLOCK_BYTES + 1);
    }

    void truncate(long sizeBytes, FileTime now) {
        if (sizeBytes >= currentSize) {
            return;
        }
        modified = now;
        Arrays.fill(current, (int) sizeBytes, currentSize, (byte) 0);
        dirtyBlocks.set((int) sizeBytes / BLOCK_BYTES, (currentSize - 1) / BLOCK_BYTES + 1);
        currentSize = (int) sizeBytes;
    }

    void force() {
        copyBlocks(current, () -> true);
        durableSize = currentSize;
        durableModified = modified;
        dirtyBlocks.clear();
    }

    /** Simulates a failed writeback: the kernel marks the dirty pages as clean although they never reached the disk. */
    void forgetUnsynced() {
        dirtyBlocks.clear();
    }

    void crash(BooleanSupplier survives) {
        if (currentSize < durableSize) {
            // A truncation is an atomic inode update: either the new size and all removals persist, or none of them do.
            if (survives.getAsBoolean()) {
                Arrays.fill(durable, currentSize, durableSize, (byte) 0);
                durableSize = currentSize;
                dirtyBlocks.clear((currentSize + BLOCK_BYTES - 1) / BLOCK_BYTES, Integer.MAX_VALUE);
            } else {
                dirtyBlocks.clear(currentSize / BLOCK_BYTES, Integer.MAX_VALUE);
            }
            copyBlocks(current, survives);
        } else {
            boolean grew = survives.getAsBoolean();
            copyBlocks(current, survives);
            if (grew) {
                durable = ensureCapacity(durable, currentSize);
                durableSize = currentSize;
            } else {
                Arrays.fill(durable, Math.min(durableSize, durable.length), durable.length, (byte) 0);
            }
        }
        if (!survives.getAsBoolean()) {
            modified = durableModified;
        }
        dirtyBlocks.clear();
        current = durable.clone();
        currentSize = durableSize;
    }

    private void copyBlocks(byte[] from, BooleanSupplier survives) {
        durable = ensureCapacity(durable, currentSize);
        for (int block = dirtyBlocks.nextSetBit(0); block >= 0; block = dirtyBlocks.nextSetBit(block + 1)) {
            if (survives.getAsBoolean()) {
                int start = block * BLOCK_BYTES;
                int end = Math.min(Math.min(start + BLOCK_BYTES, from.length), durable.length);
                if (end > start) {
                    System.arraycopy(from, start, durable, start, end - start);
                }
            }
        }
    }

    private static byte[] ensureCapacity(byte[] bytes, int size) {
        return bytes.length >= size ? bytes : Arrays.copyOf(bytes, Math.max(size, bytes.length * 2));
    }
}
