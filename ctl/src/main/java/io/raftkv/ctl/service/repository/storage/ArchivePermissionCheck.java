package io.raftkv.ctl.service.repository.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Detects archives that other users can read because the file system does not preserve permissions. */
public final class ArchivePermissionCheck {
    static final String REMEDY =
            "mount the file system with file_mode=0600,dir_mode=0700 (CIFS) or umask=077 (FAT), or use a"
                    + " repository created with raftkvctl repo init --encrypt";

    private static final int OTHERS_READ = 0044;
    private static final int OTHERS_EXECUTE = 0011;

    private ArchivePermissionCheck() {}

    public static boolean isReadableByOthers(Path archive, Path directory) throws IOException {
        return isReadableByOthers(mode(archive), mode(directory));
    }

    /** Returns whether the POSIX modes let other users read the archive. */
    public static boolean isReadableByOthers(int mode, int directoryMode) {
        return (mode & OTHERS_READ) != 0 && (directoryMode & OTHERS_EXECUTE) != 0;
    }

    static int mode(Path path) throws IOException {
        return (Integer) Files.getAttribute(path, "unix:mode");
    }

    public static String warning(String location) {
        return location + " can be read by other users, because its file system does not preserve file permissions; "
                + REMEDY;
    }
}
