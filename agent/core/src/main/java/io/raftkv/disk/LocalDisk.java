package io.raftkv.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The local file system. Directories are fsynced through a channel opened on them, which Linux allows. */
public final class LocalDisk implements Disk {
    @Override
    public DiskFile create(Path file) throws IOException {
        return new LocalFile(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    @Override
    public DiskFile openForWriting(Path file) throws IOException {
        return new LocalFile(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    @Override
    public DiskFile openForReading(Path file) throws IOException {
        return new LocalFile(file, StandardOpenOption.READ);
    }

    /**
     * Throws if the path is inaccessible. Treating an unreadable directory as empty could make a node bootstrap a new
     * cluster next to existing data.
     */
    @Override
    public boolean exists(Path path) throws IOException {
        try {
            Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return true;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        Deque<Path> missing = new ArrayDeque<>();
        Path current = directory.toAbsolutePath();
        while (current != null && !Files.isDirectory(current)) {
            missing.push(current);
            current = current.getParent();
        }
        if (current != null && current.getParent() != null) {
            syncParentOf(current);
        }
        for (Path created : missing) {
            Files.createDirectories(created);
            syncDirectory(created.getParent());
        }
    }

    /**
     * Fsyncs an existing directory's parent, because a killed process may have created the directory without doing so.
     * This is unnecessary if the directory is a mount point or the parent is not readable.
     */
    private void syncParentOf(Path directory) throws IOException {
        Path parent = directory.getParent();
        if (Files.getFileStore(directory).equals(Files.getFileStore(parent)) && Files.isReadable(parent)) {
            syncDirectory(parent);
        }
    }

    /**
     * Fsyncs the directories that lead to a path, because any of them may be new. It stops at the mount point, and at the
     * first directory that this user cannot have changed or cannot open.
     */
    void syncAncestors(Path path) throws IOException {
        Object device = Files.getAttribute(path.getParent(), "unix:dev");
        Path directory = path.getParent().toRealPath();
        while (directory != null
                && Files.isWritable(directory)
                && Files.isReadable(directory)
                && device.equals(Files.getAttribute(directory, "unix:dev"))) {
            syncDirectory(directory);
            directory = directory.getParent();
        }
    }

    @Override
    public List<Path> list(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.sorted().toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    @Override
    public boolean isDirectory(Path path) {
        return Files.isDirectory(path);
    }

    @Override
    public FileTime lastModified(Path path) throws IOException {
        return Files.getLastModifiedTime(path);
    }

    @Override
    public boolean isSameFile(Path one, Path other) throws IOException {
        return Files.isSameFile(one, other);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public void link(Path existing, Path link) throws IOException {
        Files.createLink(link, existing);
    }

    @Override
    public void delete(Path path) throws IOException {
        Files.delete(path);
    }

    @Override
    public void deleteTree(Path directory) throws IOException {
        if (!exists(directory)) {
            return;
        }
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.delete(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path visited, IOException failure) throws IOException {
                if (failure != null) {
                    throw failure;
                }
                Files.delete(visited);
                return FileVisitResult.CONTINUE;
            }
        });
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new NotDirectoryException(directory.toString());
        }
        Uninterruptibly.call(() -> {
            try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
                LocalFile.sync(channel, true, directory);
                return null;
            }
        });
    }

    @Override
    public long usableBytes(Path path) throws IOException {
        return Files.getFileStore(path).getUsableSpace();
    }

    /**
     * A local file backed by a {@link FileChannel}.
     *
     * <p>An interrupt that arrives during a call still closes the channel. A reader then reopens it for all threads; a
     * writer fails, as after any disk error.
     */
    static final class LocalFile implements DiskFile {
        private final Path path;
        private final boolean writable;
        private volatile FileChannel channel;
        private volatile boolean closed;
        private long sizeBytes;
        private boolean sizeChanged;

        LocalFile(Path path, OpenOption... options) throws IOException {
            this.path = path;
            Set<OpenOption> optionSet = Set.of(options);
            this.writable = optionSet.contains(StandardOpenOption.WRITE);
            this.channel = Uninterruptibly.call(() -> FileChannel.open(path, optionSet));
            this.sizeBytes = size();
            // A previous writer may have left unsynced changes.
            this.sizeChanged = writable;
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return Uninterruptibly.call(() -> readWithReopen(target, position));
        }

        private int readWithReopen(ByteBuffer target, long position) throws IOException {
            boolean interrupted = false;
            try {
                while (true) {
                    FileChannel current = channel;
                    try {
                        return current.read(target, position);
                    } catch (ClosedByInterruptException e) {
                        interrupted = Thread.interrupted() || interrupted;
                        reopenForReading(current, e);
                    } catch (ClosedChannelException e) {
                        reopenForReading(current, e);
                    }
                }
            } finally {
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }

        private synchronized void reopenForReading(FileChannel broken, ClosedChannelException cause)
                throws IOException {
            if (closed || writable) {
                throw cause;
            }
            if (channel == broken) {
                channel = FileChannel.open(path, StandardOpenOption.READ);
            }
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            long end = Uninterruptibly.call(() -> {
                long next = position;
                while (source.hasRemaining()) {
                    next += writeSome(source, next);
                }
                return next;
            });
            if (end > sizeBytes) {
                sizeBytes = end;
                sizeChanged = true;
            }
        }

        /** Writes once and adds the path to any error, because errors for a full or read-only disk omit it. */
        private int writeSome(ByteBuffer source, long position) throws IOException {
            try {
                return channel.write(source, position);
            } catch (ClosedChannelException e) {
                throw e;
            } catch (IOException e) {
                FileSystemException withPath = new FileSystemException(
                        path.toString(), null, "writing at byte " + position + " failed: " + e.getMessage());
                withPath.initCause(e);
                throw withPath;
            }
        }

        /** Syncs only the data, unless the size has changed and the inode must be synced too. */
        @Override
        public void sync() throws IOException {
            Uninterruptibly.call(() -> {
                sync(channel, sizeChanged, path);
                return null;
            });
            sizeChanged = false;
        }

        static void sync(FileChannel channel, boolean withMetadata, Path path) throws IOException {
            try {
                channel.force(withMetadata);
            } catch (IOException e) {
                throw new FsyncFailedException(path, e);
            }
        }

        @Override
        public void truncate(long newSizeBytes) throws IOException {
            Uninterruptibly.call(() -> channel.truncate(newSizeBytes));
            if (newSizeBytes < sizeBytes) {
                sizeBytes = newSizeBytes;
                sizeChanged = true;
            }
        }

        @Override
        public long size() throws IOException {
            return Uninterruptibly.call(() -> channel.size());
        }

        @Override
        public synchronized void close() throws IOException {
            closed = true;
            channel.close();
        }
    }

    /**
     * Clears the thread's interrupt status during a channel call and restores it afterward. An interrupt would
     * otherwise close the channel for all threads.
     */
    static final class Uninterruptibly {
        interface Call<T> {
            T run() throws IOException;
        }

        private Uninterruptibly() {}

        static <T> T call(Call<T> call) throws IOException {
            boolean interrupted = Thread.interrupted();
            try {
                return call.run();
            } finally {
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }
}
