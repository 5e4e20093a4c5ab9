package io.raftkv.ctl.service.repository.storage;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.RemoteStorageException;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;

/** Detects whether a directory repository is shared with a Unix group, and explains how to share it. */
record DirectorySharing(Path directory) {
    private static final int SETGID = 02000;
    private static final int GROUP_READ_WRITE = 0060;
    private static final int OTHERS = 0007;
    private static final String SUGGESTED_GROUP = "raftkv-admins";

    /**
     * Returns whether the repository was shared deliberately. The setgid bit alone is not enough, because a new
     * directory inherits the bit from its parent.
     */
    boolean isShared() throws IOException {
        try {
            return (ArchivePermissionCheck.mode(directory) & (SETGID | OTHERS)) == SETGID
                    && (ArchivePermissionCheck.mode(directory.resolve(RepositoryStorage.MARKER)) & GROUP_READ_WRITE)
                            == GROUP_READ_WRITE;
        } catch (NoSuchFileException notInitialized) {
            return false;
        }
    }

    /** Adds a remedy to a permission error in another user's repository. */
    IOException explain(AccessDeniedException denied) throws IOException {
        if (!Files.isDirectory(directory)) {
            return withRemedy(
                    denied,
                    "a parent directory is not accessible",
                    "move the repository to a directory that all administrators can reach: raftkvctl runbook show repository");
        }
        PosixFileAttributes attributes = Files.readAttributes(directory, PosixFileAttributes.class);
        String owner = attributes.owner().getName();
        String user = System.getProperty("user.name");
        if (owner.equals(user) || user.equals("root")) {
            return denied;
        }
        String group =
                (ArchivePermissionCheck.mode(directory) & (SETGID | GROUP_READ_WRITE)) == (SETGID | GROUP_READ_WRITE)
                        ? attributes.group().getName()
                        : SUGGESTED_GROUP;
        String commands = command(
                "sudo groupadd -f %1$s && sudo gpasswd -a %2$s %1$s && sudo gpasswd -a %3$s %1$s"
                        + " && sudo chgrp -R %1$s %4$s && sudo chmod 2770 %4$s && sudo chmod -R g+rwX %4$s",
                group, owner, user, directory + "/");
        return withRemedy(
                denied,
                "the repository belongs to " + owner,
                commands + "   # shares the repository; both users must then log in again");
    }

    private static IOException withRemedy(AccessDeniedException denied, String cause, String remedy) {
        return new RemoteStorageException(ExitCode.FAILURE, ErrorMessages.of(denied) + "; " + cause, remedy, denied);
    }
}
