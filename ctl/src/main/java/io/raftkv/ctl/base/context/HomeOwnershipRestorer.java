package io.raftkv.ctl.base.context;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.Map;
import java.util.Optional;

/**
 * Gives files that root created in a user's home directory back to that user. Contexts and journals written under
 * {@code sudo --preserve-env=HOME} would otherwise be inaccessible to the user.
 */
public final class HomeOwnershipRestorer {
    private static final String ROOT = "root";
    /** Contains agent data, which stays owned by the user who started the agents. */
    private static final String PLAYGROUNDS = "playgrounds";

    private final PosixFileAttributes home;

    private HomeOwnershipRestorer(PosixFileAttributes home) {
        this.home = home;
    }

    /**
     * Restores ownership after a command has finished. Does nothing unless root is using another user's home directory.
     */
    public static void restore(Map<String, String> environment) {
        if (!System.getProperty("user.name").equals(ROOT)
                || environment.getOrDefault("HOME", "").isBlank()) {
            return;
        }
        Path directory = Path.of(environment.get("HOME"));
        try {
            PosixFileAttributes home = Files.readAttributes(directory, PosixFileAttributes.class);
            if (!home.owner().getName().equals(ROOT)) {
                HomeOwnershipRestorer owner = new HomeOwnershipRestorer(home);
                owner.chown(directory, StateDirectoryLocator.of(environment));
                owner.chown(directory, ContextStore.userFile(environment).getParent());
            }
        } catch (IOException | UnsupportedOperationException ignored) {
            // The next command that cannot read a file reports the problem.
        }
    }

    private void chown(Path directory, Path ctlDirectory) throws IOException {
        if (!Files.isDirectory(ctlDirectory, LinkOption.NOFOLLOW_LINKS) || !ctlDirectory.startsWith(directory)) {
            return;
        }
        for (Path ancestor = ctlDirectory.getParent(); !ancestor.equals(directory); ancestor = ancestor.getParent()) {
            chown(ancestor);
        }
        Files.walkFileTree(ctlDirectory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path path, BasicFileAttributes attributes) throws IOException {
                chown(path);
                return path.endsWith(PLAYGROUNDS) ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path path, BasicFileAttributes attributes) throws IOException {
                // Skip hard links, which may refer to a file elsewhere.
                if (attributes.isRegularFile()
                        && Integer.valueOf(1)
                                .equals(Files.getAttribute(path, "unix:nlink", LinkOption.NOFOLLOW_LINKS))) {
                    chown(path);
                }
                return FileVisitResult.CONTINUE;
            }
        });
    }

    private void chown(Path path) throws IOException {
        Optional<PosixFileAttributeView> view = Optional.ofNullable(
                Files.getFileAttributeView(path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS));
        if (view.isPresent() && view.get().readAttributes().owner().getName().equals(ROOT)) {
            view.get().setOwner(home.owner());
            view.get().setGroup(home.group());
        }
    }
}
