package io.raftkv.simulation;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.LogPosition;
import io.raftkv.command.StateHash;
import io.raftkv.command.StateHeader;
import io.raftkv.disk.AtomicFile;
import io.raftkv.disk.Disk;
import io.raftkv.disk.DiskFile;
import io.raftkv.rocks.CheckpointFiles;
import io.raftkv.rocks.CheckpointableKeySpace;
import io.raftkv.statemachine.ChangeSet;
import io.raftkv.statemachine.KeySpaceException;
import io.raftkv.statemachine.KeySpaceView;
import io.raftkv.statemachine.MemoryKeySpace;
import io.raftkv.statemachine.ScanVisitor;
import io.raftkv.statemachine.StoredValue;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** An in-memory key space that writes each checkpoint as two files: an immutable key file and a header. */
final class FileKeySpace implements CheckpointableKeySpace {
    private static final String KEYS = "keys.sst";
    private static final String HEADER = "HEADER";
    /** The name of the local value that the production code stores. */
    private static final String LOCAL = "membership";

    private final Disk disk;
    private MemoryKeySpace state;
    private Runnable afterCopy = () -> {};

    private FileKeySpace(Disk disk, MemoryKeySpace state) {
        this.disk = disk;
        this.state = state;
    }

    static FileKeySpace empty(Disk disk) {
        return new FileKeySpace(disk, new MemoryKeySpace());
    }

    static FileKeySpace of(Disk disk, CheckpointFiles snapshot) throws IOException {
        return new FileKeySpace(disk, read(disk, snapshot.directory()));
    }

    /**
     * Sets an action that simulates the apply thread running after a checkpoint is taken, but before it is published.
     */
    void afterCopy(Runnable action) {
        afterCopy = action;
    }

    /** Returns an independent copy of the current state. */
    MemoryKeySpace copyState() {
        return state.copy();
    }

    @Override
    public void checkpoint(Path target) throws IOException {
        disk.createDirectories(target);
        write(target.resolve(KEYS), keys());
        write(target.resolve(HEADER), header(state.header()));
        afterCopy.run();
    }

    @Override
    public KeySpaceView openCheckpoint(Path directory) {
        try {
            return read(disk, directory).view();
        } catch (IOException | RuntimeException e) {
            throw new KeySpaceException("no key space in " + directory + ": " + e, e);
        }
    }

    @Override
    public void replace(CheckpointFiles snapshot) throws IOException {
        state = read(disk, snapshot.directory());
    }

    @Override
    public StoredValue get(KeyNamespace keyNamespace, Bytes key) {
        return state.get(keyNamespace, key);
    }

    @Override
    public StateHeader header() {
        return state.header();
    }

    @Override
    public Bytes local(String name) {
        return state.local(name);
    }

    @Override
    public void scan(KeyNamespace keyNamespace, KeyRange range, boolean reverse, ScanVisitor visitor) {
        state.scan(keyNamespace, range, reverse, visitor);
    }

    @Override
    public void commit(ChangeSet changeSet, StateHeader next) {
        state.commit(changeSet, next);
    }

    @Override
    public KeySpaceView view() {
        return state.view();
    }

    @Override
    public void close() {}

    private byte[] keys() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        for (KeyNamespace keyNamespace : KeyNamespace.values()) {
            state.scan(keyNamespace, KeyRange.prefix(Bytes.utf8("")), false, (key, value) -> {
                try {
                    out.writeByte(keyNamespace.ordinal());
                    write(out, key);
                    out.writeLong(value.revision());
                    write(out, value.value());
                    return true;
                } catch (IOException e) {
                    throw new AssertionError(e);
                }
            });
        }
        out.writeByte(-1);
        Bytes local = state.local(LOCAL);
        write(out, local == null ? Bytes.utf8("") : local);
        return bytes.toByteArray();
    }

    private static byte[] header(StateHeader header) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeLong(header.applied().term());
        out.writeLong(header.applied().index());
        out.writeLong(header.revision());
        out.writeLong(header.stampMillis());
        out.writeLong(header.epoch());
        out.writeLong(header.keyCount());
        out.writeLong(header.dataBytes());
        out.writeLong(header.hash().high());
        out.writeLong(header.hash().low());
        return bytes.toByteArray();
    }

    private static MemoryKeySpace read(Disk disk, Path directory) throws IOException {
        DataInputStream in = open(disk, directory.resolve(HEADER));
        StateHeader header = new StateHeader(
                new LogPosition(in.readLong(), in.readLong()),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                new StateHash(in.readLong(), in.readLong()));
        DataInputStream keys = open(disk, directory.resolve(KEYS));
        ChangeSet changeSet = new ChangeSet();
        for (int space = keys.readByte(); space >= 0; space = keys.readByte()) {
            Bytes key = bytes(keys);
            changeSet.put(KeyNamespace.values()[space], key, new StoredValue(keys.readLong(), bytes(keys)));
        }
        Bytes local = bytes(keys);
        if (!local.isEmpty()) {
            changeSet.putLocal(LOCAL, local);
        }
        MemoryKeySpace read = new MemoryKeySpace();
        read.commit(changeSet, header);
        return read;
    }

    private static void write(DataOutputStream out, Bytes bytes) throws IOException {
        out.writeInt(bytes.length());
        out.write(bytes.unsafeArray());
    }

    private static Bytes bytes(DataInputStream in) throws IOException {
        return Bytes.wrap(in.readNBytes(in.readInt()));
    }

    private void write(Path file, byte[] content) throws IOException {
        try (DiskFile created = disk.create(file)) {
            created.write(ByteBuffer.wrap(content), 0);
        }
    }

    private static DataInputStream open(Disk disk, Path file) throws IOException {
        return new DataInputStream(new ByteArrayInputStream(
                new AtomicFile(disk, file).read().orElseThrow(() -> new IOException(file + " is missing"))));
    }
}
