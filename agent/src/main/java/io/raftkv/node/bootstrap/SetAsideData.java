package io.raftkv.node.bootstrap;

import io.raftkv.disk.Disk;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Finds the keys and values that a startup, restore or removal has set aside, in or next to a data directory. */
public record SetAsideData(Disk disk, Path dataDirectory) {
    /** The suffixes that operations append to the data directory's name. */
    private static final String SUFFIXES = "\\.(backup\\.|removed\\.|aborted-|restoring-).*";

    private static final Pattern DATA_FILE = Pattern.compile("\\.(wal|sst|tar)\\b");

    public List<Path> list() throws IOException {
        Path data = dataDirectory.toRealPath();
        Path setAside = new DataDirectoryLayout(data).setAside();
        List<Path> candidates = new ArrayList<>(DataDirectoryLayout.siblings(disk, data));
        candidates.removeIf(path -> !path.toString().matches(Pattern.quote(data.toString()) + SUFFIXES));
        try {
            candidates.addAll(disk.list(setAside));
        } catch (FileSystemException unreadable) {
            candidates.add(setAside);
        }
        return candidates.stream().filter(this::mayHoldValues).toList();
    }

    private boolean mayHoldValues(Path path) {
        try {
            return disk.isDirectory(path)
                    ? disk.list(path).stream().anyMatch(this::mayHoldValues)
                    : DATA_FILE.matcher(path.getFileName().toString()).find();
        } catch (IOException unreadable) {
            return true;
        }
    }
}
