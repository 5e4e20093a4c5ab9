package io.raftkv.ctl.base.context;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.disk.OutputFile;
import io.raftkv.disk.OutputMode;
import io.raftkv.disk.TextEncodingException;
import io.raftkv.disk.TextFileReader;
import io.raftkv.disk.UserPath;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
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
        return Files.exists(UserPath.forReading(path))
                ? load(path)
                : new ContextFile(path, Optional.empty(), List.of(), List.of());
    }

    /** @throws CtlException if the file is unreadable or has content that this version does not support */
    public static ContextFile load(Path path) {
        try {
            return ContextYamlCodec.parse(path, TextFileReader.read(path));
        } catch (TextEncodingException e) {
            throw CtlException.usage(e.getMessage(), e);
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
            Path target = UserPath.requireReplaceable(path, "the contexts are read from it later");
            Files.createDirectories(target.getParent());
            String text = Files.exists(target)
                    ? ContextFileEditor.apply(TextFileReader.read(target), this)
                    : ContextYamlCodec.format(this);
            OutputFile.write(target, OutputMode.PRIVATE_IF_NEW, text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new CtlException(ExitCode.FAILURE, "cannot write " + path + ": " + ErrorMessages.reason(e), null, e);
        }
    }
}
