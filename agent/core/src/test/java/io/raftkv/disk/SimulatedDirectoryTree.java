package io.raftkv.disk;

import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * The directory tree of a {@link SimulatedDisk}, which tracks both the entries that a process sees and the entries that
 * survive a power cut.
 *
 * <p>A directory is modeled as a file of entries. Renaming a directory moves its whole subtree atomically. Losing a
 * directory's entry loses the subtree, even if the subtree's contents were synced to disk.
 */
final class SimulatedDirectoryTree {
    /** The file or directory that a directory entry refers to. */
    sealed interface Node permits SimulatedInode, Directory {
        FileTime modified();
    }

    static final class Directory implements Node {
        private final TreeMap<String, Node> entries = new TreeMap<>();
        private final TreeMap<String, Node> durable = new TreeMap<>();
        private FileTime modified;
        private FileTime durableModified;

        private Directory(FileTime modified) {
            this.modified = modified;
            this.durableModified = modified;
        }

        @Override
        public FileTime modified() {
            return modified;
        }
    }

    /** An atomic change that removes an entry, adds an entry, or does both. The unused fields are {@code null}. */
    private record Change(Directory removedFrom, String removed, Directory addedTo, String added, Node node) {
        boolean touches(Directory directory) {
            return directory == removedFrom || directory == addedTo;
        }

        void applyToDurable() {
            if (removedFrom != null) {
                removedFrom.durable.remove(removed);
            }
            if (addedTo != null) {
                addedTo.durable.put(added, node);
            }
        }

        void applyToVisible(FileTime now) {
            if (removedFrom != null) {
                removedFrom.entries.remove(removed);
                removedFrom.modified = now;
            }
            if (addedTo != null) {
                addedTo.entries.put(added, node);
                addedTo.modified = now;
            }
        }
    }

    private final Directory root = new Directory(FileTime.fromMillis(0));
    private final List<Change> unsynced = new ArrayList<>();

    /** Returns the node at the path, or {@code null} if the path does not exist. */
    Node find(Path path) {
        Node found = root;
        for (Path name : path.toAbsolutePath()) {
            found = found instanceof Directory directory ? directory.entries.get(name.toString()) : null;
        }
        return found;
    }

    Node require(Path path) throws NoSuchFileException {
        Node found = find(path);
        if (found == null) {
            throw new NoSuchFileException(path.toString());
        }
        return found;
    }

    Directory directory(Path path) throws NoSuchFileException {
        if (find(path) instanceof Directory directory) {
            return directory;
        }
        throw new NoSuchFileException(String.valueOf(path));
    }

    SimulatedInode file(Path path) throws NoSuchFileException {
        if (find(path) instanceof SimulatedInode inode) {
            return inode;
        }
        throw new NoSuchFileException(path.toString());
    }

    /** Returns the directory's children sorted by name, or an empty list if the directory does not exist. */
    List<Path> list(Path path) {
        return find(path) instanceof Directory directory
                ? directory.entries.keySet().stream().map(path::resolve).toList()
                : List.of();
    }

    void makeDirectory(Path path, FileTime now) throws NoSuchFileException {
        change(new Change(null, null, directory(path.getParent()), name(path), new Directory(now)), now);
    }

    void add(Path path, Node node, FileTime now) throws NoSuchFileException, FileAlreadyExistsException {
        if (find(path) != null) {
            throw new FileAlreadyExistsException(path.toString());
        }
        change(new Change(null, null, directory(path.getParent()), name(path), node), now);
    }

    void rename(Path from, Path to, FileTime now) throws NoSuchFileException, FileAlreadyExistsException {
        Node moved = require(from);
        if (find(to) instanceof Directory || (moved instanceof Directory && find(to) != null)) {
            throw new FileAlreadyExistsException(to.toString());
        }
        change(new Change(directory(from.getParent()), name(from), directory(to.getParent()), name(to), moved), now);
    }

    void remove(Path path, FileTime now) throws NoSuchFileException, DirectoryNotEmptyException {
        if (require(path) instanceof Directory directory && !directory.entries.isEmpty()) {
            throw new DirectoryNotEmptyException(path.toString());
        }
        change(new Change(directory(path.getParent()), name(path), null, null, null), now);
    }

    void force(Path path) throws NoSuchFileException {
        Directory synced = directory(path);
        for (Iterator<Change> changes = unsynced.iterator(); changes.hasNext(); ) {
            Change change = changes.next();
            if (change.touches(synced)) {
                change.applyToDurable();
                changes.remove();
            }
        }
        synced.durableModified = synced.modified;
    }

    /** Simulates a failed writeback: the directory's unsynced changes stay visible but never reach the disk. */
    void forgetUnsynced(Path path) throws NoSuchFileException {
        Directory directory = directory(path);
        unsynced.removeIf(change -> change.touches(directory));
    }

    /** Adds a file and its missing parent directories, and makes their entries durable immediately. */
    void place(Path path, SimulatedInode inode, FileTime now) {
        Directory current = root;
        for (Path parent : path.toAbsolutePath().getParent()) {
            Directory enclosing = current;
            current = (Directory) enclosing.entries.computeIfAbsent(parent.toString(), name -> new Directory(now));
            enclosing.durable.put(parent.toString(), current);
        }
        current.entries.put(name(path), inode);
        current.durable.put(name(path), inode);
    }

    /**
     * Simulates a power cut. {@code survives} decides whether each unsynced directory change and file block is kept.
     */
    void crash(BooleanSupplier survives) {
        for (Change change : unsynced) {
            if (survives.getAsBoolean()) {
                change.applyToDurable();
            }
        }
        unsynced.clear();
        crash(root, survives, Collections.newSetFromMap(new IdentityHashMap<>()));
    }

    private static void crash(Directory directory, BooleanSupplier survives, Set<Node> seen) {
        directory.entries.clear();
        directory.entries.putAll(directory.durable);
        if (!survives.getAsBoolean()) {
            directory.modified = directory.durableModified;
        }
        for (Node node : directory.entries.values()) {
            if (!seen.add(node)) {
                continue;
            }
            if (node instanceof Directory subdirectory) {
                crash(subdirectory, survives, seen);
            } else if (node instanceof SimulatedInode inode) {
                inode.crash(survives);
            }
        }
    }

    private void change(Change change, FileTime now) {
        change.applyToVisible(now);
        unsynced.add(change);
    }

    private static String name(Path path) {
        return path.getFileName().toString();
    }
}
