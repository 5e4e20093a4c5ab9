package io.raftkv.ctl.base.context;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.disk.LocalDisk;
import io.raftkv.disk.TextEncodingException;
import io.raftkv.disk.TextFileReader;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.channels.FileChannel;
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

    /** Loads the file, or returns empty content if it does not exist. */
    public static ContextFile loadIfExists(Path path) {
        return Files.exists(path) ? load(path) : new ContextFile(path, Optional.empty(), List.of(), List.of());
    }

    /** @throws CtlException if the file is unreadable or has content that this version does not support */
    public static ContextFile load(Path path) {
        try {
            return ContextYamlCodec.parse(path, TextFileReader.read(path));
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

    /** Returns a copy with {@code context} added, replacing any context of the same name. */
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

    /** Returns a copy with {@code repository} added, replacing any repository of the same name. */
    public ContextFile with(NamedRepository repository) {
        List<NamedRepository> changed = new ArrayList<>(repositories);
        changed.removeIf(other -> other.name().equals(repository.name()));
        changed.add(repository);
        return new ContextFile(path, currentContext, contexts, changed);
    }

    /** Saves the file, following symbolic links and preserving its owner, mode, comments and layout. */
    public void save() {
        try {
            Path target = target();
            Path temporary = target.resolveSibling(target.getFileName() + ".new");
            Files.createDirectories(target.toAbsolutePath().getParent());
            Files.deleteIfExists(temporary);
            Files.createFile(
                    temporary, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            if (Files.exists(target)) {
                Files.writeString(temporary, ContextFileEditor.apply(TextFileReader.read(target), this));
                copyOwnerAndPermissions(target, temporary);
            } else {
                Files.writeString(temporary, ContextYamlCodec.format(this));
            }
            try (FileChannel written = FileChannel.open(temporary)) {
                written.force(true);
            }
            move(temporary, target);
            new LocalDisk().syncDirectory(target.toAbsolutePath().getParent());
        } catch (IOException e) {
            throw new CtlException(ExitCode.FAILURE, "cannot write " + path + ": " + ErrorMessages.reason(e), null, e);
        }
    }

    /**
     * Copies the owner, group and mode. Root may edit another user's file, and the system-wide file may belong to an
     * operators' group.
     */
    private static void copyOwnerAndPermissions(Path old, Path changed) throws IOException {
        PosixFileAttributes before = Files.readAttributes(old, PosixFileAttributes.class);
        PosixFileAttributeView view = Files.getFileAttributeView(changed, PosixFileAttributeView.class);
        try {
            view.setGroup(before.group());
            view.setOwner(before.owner());
        } catch (FileSystemException notRoot) {
            // A non-root user may be able to replace another user's file, but cannot restore its owner.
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
