package io.raftkv.backup;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/** The naming rules for the files and directories in a backup archive. */
final class BackupFileNames {
    private static final DateTimeFormatter ROOT_DIRECTORY_FORMAT =
            DateTimeFormatter.ofPattern("'raftkv-'yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

    private BackupFileNames() {}

    /**
     * Returns the name of an archive's top-level directory, which is also the default archive name without its suffix.
     */
    static String rootDirectoryName(Instant created) {
        return ROOT_DIRECTORY_FORMAT.format(created);
    }

    static boolean isSstFile(String name) {
        return name.endsWith(".sst");
    }
}
