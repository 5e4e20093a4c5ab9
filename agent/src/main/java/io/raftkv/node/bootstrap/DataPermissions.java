package io.raftkv.node.bootstrap;

import io.raftkv.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Restricts data that all users can access to its owner. A mode such as 750 is the operator's choice, and is kept. */
final class DataPermissions {
    private static final Logger LOG = LoggerFactory.getLogger(DataPermissions.class);
    private static final int OWNER = 0700;
    private static final int OTHERS = 07;
    private static final int STICKY = 01000;

    private DataPermissions() {}

    /** Restricts the data directory, or its entries if it is shared or has another owner, and the set-aside data. */
    static void restrict(Disk disk, Path dataDirectory) {
        try {
            Path data = dataDirectory.toRealPath();
            if (!tryRestrict(data)) {
                for (Path entry : disk.list(data)) {
                    tryRestrict(entry);
                }
            }
            for (Path sibling : DataDirectoryLayout.siblings(disk, data)) {
                if (sibling.toString().matches(Pattern.quote(data + ".") + "(backup\\.|removed\\.|aborted-).*")) {
                    tryRestrict(sibling);
                }
            }
        } catch (IOException e) {
            LOG.warn("cannot restrict access to the data dir={} error={}", dataDirectory, e.toString());
        }
    }

    /** @return whether other users have no access now */
    private static boolean tryRestrict(Path path) throws IOException {
        int mode = (int) Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS);
        if ((mode & OTHERS) == 0) {
            return true;
        }
        boolean own = !Files.isSymbolicLink(path)
                && (mode & STICKY) == 0
                && Files.getOwner(path).equals(Files.getOwner(Path.of("/proc/self")));
        if (own) {
            Files.setAttribute(path, "unix:mode", mode & OWNER);
        }
        return own;
    }
}
