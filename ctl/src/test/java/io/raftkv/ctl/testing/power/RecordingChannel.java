package io.raftkv.ctl.testing.power;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/** Records the writes and fsyncs of an open file or directory. An fsync is only recorded, which keeps the tests quick. */
final class RecordingChannel extends FileChannel {
    private final FileChannel file;
    private final Path path;
    private final Recording recording = Recording.current;
    private final int handle;

    RecordingChannel(FileChannel file, Path path, Set<? extends OpenOption> options) {
        this.file = file;
        this.path = path;
        this.handle = recording.open(path);
        if (options.contains(StandardOpenOption.TRUNCATE_EXISTING)) {
            recording.add(new DiskStep.Truncate(handle, 0));
        }
    }

    /** Records the {@code count} bytes that precede the buffer's position. */
    private int recordWrite(ByteBuffer source, int count, long position) {
        byte[] bytes = new byte[count];
        source.get(source.position() - count, bytes);
        recording.add(new DiskStep.Write(handle, position, bytes));
        return count;
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        int count = file.write(source);
        return recordWrite(source, count, file.position() - count);
    }

    @Override
    public int write(ByteBuffer source, long position) throws IOException {
        return recordWrite(source, file.write(source, position), position);
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) {
        throw new UnsupportedOperationException("not recorded");
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
        file.truncate(size);
        recording.add(new DiskStep.Truncate(handle, size));
        return this;
    }

    @Override
    public void force(boolean metadata) throws IOException {
        recording.fsync(handle, path);
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        return file.read(target);
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        return file.read(target, position);
    }

    @Override
    public long read(ByteBuffer[] targets, int offset, int length) throws IOException {
        return file.read(targets, offset, length);
    }

    @Override
    public long position() throws IOException {
        return file.position();
    }

    @Override
    public FileChannel position(long position) throws IOException {
        file.position(position);
        return this;
    }

    @Override
    public long size() throws IOException {
        return file.size();
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target) throws IOException {
        return file.transferTo(position, count, target);
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long position, long count) {
        throw new UnsupportedOperationException("not recorded");
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long size) {
        throw new UnsupportedOperationException("not recorded");
    }

    @Override
    public FileLock lock(long position, long size, boolean shared) throws IOException {
        return file.lock(position, size, shared);
    }

    @Override
    public FileLock tryLock(long position, long size, boolean shared) throws IOException {
        return file.tryLock(position, size, shared);
    }

    @Override
    protected void implCloseChannel() throws IOException {
        file.close();
    }
}
