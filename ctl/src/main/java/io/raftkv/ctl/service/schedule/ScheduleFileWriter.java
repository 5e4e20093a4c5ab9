package io.raftkv.ctl.service.schedule;

import io.raftkv.disk.Disk;
import io.raftkv.disk.DiskFile;
import io.raftkv.disk.TextFileReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Writes and removes a schedule's files. Each file is world-readable and written atomically. */
public final class ScheduleFileWriter {
    private ScheduleFileWriter() {}

    /** Writes the files and returns their paths. */
    public static List<String> write(Disk disk, Path directory, Map<String, String> files) throws IOException {
        disk.createDirectories(directory);
        List<String> written = new ArrayList<>();
        for (Map.Entry<String, String> each : new TreeMap<>(files).entrySet()) {
            Path file = directory.resolve(each.getKey());
            // cron and systemd ignore names with a leading dot or an unknown suffix.
            Path temporary = directory.resolve("." + each.getKey() + ".new");
            Files.deleteIfExists(temporary);
            try (DiskFile content = disk.create(temporary)) {
                Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rw-r--r--"));
                content.write(ByteBuffer.wrap(each.getValue().getBytes(StandardCharsets.UTF_8)), 0);
                content.sync();
            }
            disk.rename(temporary, file);
            written.add(file.toString());
        }
        disk.syncDirectory(directory);
        return written;
    }

    /** Returns whether all files exist with this content. */
    public static boolean isCurrent(Path directory, Map<String, String> files) throws IOException {
        for (Map.Entry<String, String> each : files.entrySet()) {
            Path file = directory.resolve(each.getKey());
            if (!Files.isReadable(file) || !each.getValue().equals(read(file))) {
                return false;
            }
        }
        return true;
    }

    static String read(Path file) throws IOException {
        return new String(TextFileReader.bytes(file), StandardCharsets.UTF_8);
    }

    /** Deletes the files and returns the paths of those that existed. */
    public static List<String> remove(Disk disk, Path directory, List<String> names) throws IOException {
        List<String> removed = new ArrayList<>();
        for (String name : names) {
            Path file = directory.resolve(name);
            if (disk.exists(file)) {
                disk.delete(file);
                removed.add(file.toString());
            }
        }
        if (!removed.isEmpty()) {
            disk.syncDirectory(directory);
        }
        return removed;
    }
}
