package io.raftkv.ctl.base.context;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.disk.TextEncodingException;
import io.raftkv.disk.TextFile;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The content of one context file. Immutable; {@link #save} replaces the file atomically. */
public record ContextFile(
        Path path, Optional<String> currentContext, List<Context> contexts, List<NamedRepository> repositories) {
    public ContextFile {
        repositories = List.copyOf(repositories);
        contexts = List.copyOf(contexts);
    }

    /** The file's content, or an empty one when it does not exist. */
    public static ContextFile loadIfExists(Path path) {
        return Files.exists(path) ? load(path) : new ContextFile(path, Optional.empty(), List.of(), List.of());
    }

    /** @throws CtlException if it cannot be read or says something that this version does not know */
    public static ContextFile load(Path path) {
        try {
            return ContextYaml.parse(path, TextFile.read(path));
        } catch (TextEncodingException e) {
            throw new CtlException(ExitCode.USAGE, e.getMessage(), null, e);
        } catch (IOException e) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "cannot read " + path + ": " + ErrorMessages.reason(e),
                    "check --config or RAFTKVCTL_CONFIG",
                    e);
        }
    }

    public Optional<Context> context(String name) {
        return contexts.stream().filter(context -> context.name().equals(name)).findFirst();
    }

    /** With {@code context} in it, in place of one of the same name. */
    public ContextFile with(Context context) {
        List<Context> changed = new ArrayList<>(contexts);
        changed.removeIf(other -> other.name().equals(context.name()));
        changed.add(context);
        return new ContextFile(path, currentContext, changed, repositories);
    }

    public ContextFile without(String name) {
        List<Context> changed = new ArrayList<>(contexts);
        changed.removeIf(other -> other.name().equals(name));
        return new ContextFile(path, currentContext.filter(current -> !current.equals(name)), changed, repositories);
    }

    public ContextFile withCurrent(String name) {
        return new ContextFile(path, Optional.of(name), contexts, repositories);
    }

    /** With {@code repository} in it, in place of one of the same name. */
    public ContextFile with(NamedRepository repository) {
        List<NamedRepository> changed = new ArrayList<>(repositories);
        changed.removeIf(other -> other.name().equals(repository.name()));
        changed.add(repository);
        return new ContextFile(path, currentContext, contexts, changed);
    }

    /** Replaces the file to which a link leads, and keeps its owner, its mode, its comments and its layout. */
    public void save() {
        try {
            Path target = target();
            Path temporary = target.resolveSibling(target.getFileName() + ".new");
            Files.createDirectories(target.toAbsolutePath().getParent());
            Files.deleteIfExists(temporary);
            Files.createFile(
                    temporary, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            if (Files.exists(target)) {
                Files.writeString(temporary, ContextFileEditor.apply(TextFile.read(target), this));
                copyOwnerAndPermissions(target, temporary);
            } else {
                Files.writeString(temporary, ContextYaml.format(this));
            }
            move(temporary, target);
        } catch (IOException e) {
            throw new CtlException(ExitCode.FAILURE, "cannot write " + path + ": " + ErrorMessages.reason(e), null, e);
        }
    }

    /** Root changes other users' files, too, and a machine's file may belong to the group of its operators. */
    private static void copyOwnerAndPermissions(Path old, Path changed) throws IOException {
        PosixFileAttributes before = Files.readAttributes(old, PosixFileAttributes.class);
        PosixFileAttributeView view = Files.getFileAttributeView(changed, PosixFileAttributeView.class);
        try {
            view.setGroup(before.group());
            view.setOwner(before.owner());
        } catch (FileSystemException notRoot) {
            // Whoever may replace a file of another user may not give it back.
        }
        view.setPermissions(before.permissions());
    }

    private Path target() throws IOException {
        if (Files.exists(path)) {
            return path.toRealPath();
        }
        return Files.isSymbolicLink(path) ? path.resolveSibling(Files.readSymbolicLink(path)) : path;
    }

    private static void move(Path temporary, Path target) throws IOException {
        try {
            Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
        } catch (AtomicMoveNotSupportedException e) {
            Files.move(temporary, target, StandardCopyOption.REPLACE_EXISTING);
        }
    }
}
