package io.raftkv.ctl.testing.power;

import static io.raftkv.ctl.testing.power.Recording.name;
import static io.raftkv.ctl.testing.power.RecordingFileSystem.unwrap;

import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.spi.FileSystemProvider;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.stream.StreamSupport;

/** The default file system provider of a {@link RecordedProcess}. It passes every call on, and records the changes. */
public final class RecordingProvider extends FileSystemProvider {
    private final FileSystemProvider platform;
    private final RecordingFileSystem system;

    /** Called by the JDK; see {@link java.nio.file.FileSystems#getDefault}. */
    public RecordingProvider(FileSystemProvider platform) {
        this.platform = platform;
        this.system = new RecordingFileSystem(this, platform.getFileSystem(URI.create("file:///")));
    }

    private static void addStep(Path path, DiskStep step) {
        if (Recording.covers(path)) {
            Recording.current.add(step);
        }
    }

    @Override
    public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        FileChannel file = platform.newFileChannel(unwrap(path), options, attributes);
        return Recording.covers(path) ? new RecordingChannel(file, path, options) : file;
    }

    @Override
    public SeekableByteChannel newByteChannel(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        return newFileChannel(path, options, attributes);
    }

    @Override
    public void createDirectory(Path path, FileAttribute<?>... attributes) throws IOException {
        platform.createDirectory(unwrap(path), attributes);
        addStep(path, new DiskStep.CreateDirectory(name(path)));
    }

    @Override
    public void createLink(Path link, Path existing) throws IOException {
        platform.createLink(unwrap(link), unwrap(existing));
        addStep(link, new DiskStep.Link(name(existing), name(link)));
    }

    @Override
    public void move(Path from, Path to, CopyOption... options) throws IOException {
        platform.move(unwrap(from), unwrap(to), options);
        addStep(to, new DiskStep.Rename(name(from), name(to)));
    }

    @Override
    public void delete(Path path) throws IOException {
        platform.delete(unwrap(path));
        addStep(path, new DiskStep.Delete(name(path)));
    }

    @Override
    public void copy(Path from, Path to, CopyOption... options) {
        throw new UnsupportedOperationException("not recorded");
    }

    @Override
    public DirectoryStream<Path> newDirectoryStream(Path path, DirectoryStream.Filter<? super Path> filter)
            throws IOException {
        DirectoryStream<Path> entries =
                platform.newDirectoryStream(unwrap(path), entry -> filter.accept(system.wrap(entry)));
        return new DirectoryStream<>() {
            @Override
            public Iterator<Path> iterator() {
                return StreamSupport.stream(entries.spliterator(), false)
                        .map(system::wrap)
                        .iterator();
            }

            @Override
            public void close() throws IOException {
                entries.close();
            }
        };
    }

    @Override
    public Path readSymbolicLink(Path link) throws IOException {
        return system.wrap(platform.readSymbolicLink(unwrap(link)));
    }

    @Override
    public boolean isSameFile(Path one, Path other) throws IOException {
        return platform.isSameFile(unwrap(one), unwrap(other));
    }

    @Override
    public boolean isHidden(Path path) throws IOException {
        return platform.isHidden(unwrap(path));
    }

    @Override
    public FileStore getFileStore(Path path) throws IOException {
        return platform.getFileStore(unwrap(path));
    }

    @Override
    public void checkAccess(Path path, AccessMode... modes) throws IOException {
        platform.checkAccess(unwrap(path), modes);
    }

    @Override
    public <V extends FileAttributeView> V getFileAttributeView(Path path, Class<V> type, LinkOption... options) {
        return platform.getFileAttributeView(unwrap(path), type, options);
    }

    @Override
    public <A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type, LinkOption... options)
            throws IOException {
        return platform.readAttributes(unwrap(path), type, options);
    }

    @Override
    public Map<String, Object> readAttributes(Path path, String attributes, LinkOption... options) throws IOException {
        return platform.readAttributes(unwrap(path), attributes, options);
    }

    @Override
    public void setAttribute(Path path, String attribute, Object value, LinkOption... options) throws IOException {
        platform.setAttribute(unwrap(path), attribute, value, options);
    }

    @Override
    public String getScheme() {
        return platform.getScheme();
    }

    @Override
    public FileSystem getFileSystem(URI uri) {
        return system;
    }

    @Override
    public FileSystem newFileSystem(URI uri, Map<String, ?> environment) throws IOException {
        return platform.newFileSystem(uri, environment);
    }

    @Override
    public Path getPath(URI uri) {
        return system.wrap(platform.getPath(uri));
    }
}
