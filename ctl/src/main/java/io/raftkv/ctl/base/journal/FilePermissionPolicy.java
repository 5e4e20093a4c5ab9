package io.raftkv.ctl.base.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** Restricts access to a newly created file or directory before anything is written to it. */
interface FilePermissionPolicy {
    FilePermissionPolicy OWNER_ONLY = path -> Files.setPosixFilePermissions(
            path, PosixFilePermissions.fromString(Files.isDirectory(path) ? "rwx------" : "rw-------"));

    void restrict(Path path) throws IOException;
}
