package io.raftkv.ctl.feature.kv.transfer;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.context.TildeExpander;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Hazard;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.base.output.InterruptHook;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.ctl.base.output.TerminalEscaper;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.KeyPrefixResolver;
import io.raftkv.ctl.feature.kv.syntax.ExpiryFormat;
import io.raftkv.ctl.service.keys.KeyCursor;
import io.raftkv.ctl.service.keys.KeyRecord;
import io.raftkv.ctl.service.keys.KeyScan;
import io.raftkv.ctl.service.keys.LosslessUtf8;
import io.raftkv.disk.OutputFile;
import io.raftkv.disk.OutputMode;
import io.raftkv.disk.UserPath;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl kv export}, which writes keys as NDJSON or as a directory tree. */
@Command(
        name = "export",
        description = {
            "Export keys as NDJSON, or as files in a directory tree.",
            "All keys are read at one revision. NDJSON records include a key's flags, and its remaining TTL as"
                    + " 'ttl_ms'. Keys that are deleted when their session ends are skipped. Keys that a Consul session"
                    + " releases when it ends are exported without their holder.",
            "Exits with code 3 if a key, its TTL or its flags cannot be written as a file, or if one revision could not"
                    + " be kept. That can happen in a busy cluster with a 1.6.0 agent, or after an interrupted response."
        },
        footer = {"raftkvctl kv export keys.ndjson", "raftkvctl kv export --prefix config/ --dir exported-config"})
public final class KvExportCommand extends CtlCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "NDJSON file to write (default: '-', for stdout). An argument that ends with '/' is"
                    + " treated as a key prefix.")
    private String file;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Write one file per key into this empty directory or new Git repository, using the key as the"
                    + " path. A Consul folder key becomes a directory.")
    private Path directory;

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            description = "Export only keys with this prefix. With --dir, the prefix is removed from the file names.")
    private String prefix;

    @Option(names = "--drop-ttl", description = "With --dir, accept that files do not preserve TTLs.")
    private boolean dropTtl;

    @Option(names = "--accept-incomplete", description = "With --dir, accept that files do not preserve flags.")
    private boolean dropFlags;

    private record RejectedKey(String key, String reason) {}

    /**
     * @param withTtl the number of exported keys that have a TTL
     * @param withFlags the number of exported keys that have flags
     * @param ofSessions the number of keys skipped because they are attached to sessions
     */
    private record Summary(
            long exported, long bytes, List<RejectedKey> refused, long withTtl, long withFlags, long ofSessions) {}

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        if (prefix == null && file != null && file.endsWith("/") && !Files.isDirectory(TildeExpander.of(file))) {
            invocation.info(
                    "'" + file + "' ends with /, so it is used as the prefix; to export into a directory, use --dir");
            prefix = file;
            file = null;
        } else if (file != null && directory != null) {
            throw CtlException.usage("specify FILE or --dir, not both", "to select keys, use --prefix");
        }
        KeyScan keys = new KeyScan(
                invocation.client(),
                KeyPrefixResolver.choose(invocation, null, prefix).orElse(""));

        Summary summary;
        try (ProgressBar progress = invocation.output().progress("export", 0)) {
            summary = directory != null ? toDirectory(keys, progress) : toFile(invocation, keys, progress);
        }
        for (RejectedKey rejectedKey : summary.refused()) {
            invocation.warn(TerminalEscaper.escapeLine(rejectedKey.key()) + ": " + rejectedKey.reason());
        }
        String message = "exported " + summary.exported() + " keys"
                + (summary.ofSessions() > 0 ? ", " + summary.ofSessions() + " skipped (attached to sessions)" : "")
                + "  " + HumanSize.format(summary.bytes());
        invocation.print(
                CommandReport.of("ExportSummary", summary).line(message).name(String.valueOf(summary.exported())));
        if (keys.isMixed()) {
            throw new CtlException(ExitCode.PARTIAL, KeyScan.MIXED_PROBLEM, KeyScan.MIXED_REMEDY);
        }
        if (directory != null) {
            requirePreserved(summary);
        }
        return ExitCode.OK;
    }

    /** The keys are streamed, so a loss is known only after the files are written. */
    private void requirePreserved(Summary summary) {
        List<String> losses = new ArrayList<>();
        List<String> remedies = new ArrayList<>(List.of("export without --dir"));
        if (!summary.refused().isEmpty()) {
            losses.add(ExpiryFormat.keys(summary.refused().size(), "has", "have") + " no file");
            remedies.add(
                    "or keep the files, but first rename or --exclude those keys if you sync, because --prune would delete them");
        }
        if (summary.withTtl() > 0 && !dropTtl) {
            losses.add(ExpiryFormat.keys(summary.withTtl(), "has", "have") + " a TTL, which the files do not preserve");
            remedies.add(
                    "or keep the files without the TTLs; later exports accept that with " + Hazard.LOST_TTL.option());
        }
        if (summary.withFlags() > 0 && !dropFlags) {
            losses.add(
                    ExpiryFormat.keys(summary.withFlags(), "has", "have") + " flags, which the files do not preserve");
            remedies.add("or keep the files without the flags; later exports accept that with "
                    + Hazard.INCOMPLETE.option());
        }
        if (!losses.isEmpty()) {
            throw new CtlException(
                    ExitCode.PARTIAL,
                    "the files were written, but " + String.join("; ", losses),
                    String.join("\n", remedies));
        }
    }

    private Summary toFile(Invocation invocation, KeyCursor keys, ProgressBar progress) throws IOException {
        Path path = TildeExpander.of(file == null ? "-" : file);
        String outcome = UserPath.isStream(path) ? "the export is incomplete" : file + " was not written";
        try (OutputFile target = invocation.output().openFile(path, OutputMode.PRIVATE_IF_NEW);
                InterruptHook ignored = InterruptHook.withMessage(
                        invocation.output(), () -> "interrupted: " + outcome + "; run the command again")) {
            Summary summary = copy(keys, progress, "keys", item -> {
                String line = Json.mapper().writeValueAsString(item.toJson());
                target.stream().write((TerminalEscaper.escapeMessage(line) + "\n").getBytes(StandardCharsets.UTF_8));
                return Optional.empty();
            });
            target.commit();
            return summary;
        }
    }

    private Summary toDirectory(KeyCursor keys, ProgressBar progress) throws IOException {
        DirectoryTarget target = new DirectoryTarget(directory, prefix == null ? "" : prefix);
        return copy(keys, progress, "files", item -> target.write(item.key(), item.value()));
    }

    private interface Target {
        /** @return the reason that the key cannot be written, or empty on success */
        Optional<String> write(KeyRecord item) throws IOException;
    }

    /** @param unit the unit shown in progress updates */
    private static Summary copy(KeyCursor keys, ProgressBar progress, String unit, Target target) throws IOException {
        List<RejectedKey> refused = new ArrayList<>();
        long count = 0;
        long bytes = 0;
        long withTtl = 0;
        long withFlags = 0;
        long ofSessions = 0;
        for (Optional<KeyRecord> next = keys.next(); next.isPresent(); next = keys.next()) {
            KeyRecord item = next.get();
            if (item.isOfSession()) {
                ofSessions++;
                continue;
            }
            Optional<String> problem = target.write(item);
            if (problem.isPresent()) {
                refused.add(new RejectedKey(new String(item.key(), StandardCharsets.UTF_8), problem.get()));
                continue;
            }
            count++;
            bytes += item.value().length;
            withTtl += item.life().ttl().isPresent() ? 1 : 0;
            withFlags += item.flags() == 0 ? 0 : 1;
            progress.note(count + " " + unit);
            progress.advance(item.value().length);
        }
        return new Summary(count, bytes, List.copyOf(refused), withTtl, withFlags, ofSessions);
    }

    /**
     * Writes keys as files into an initially empty directory. Rejects keys that would escape the directory or collide
     * with another key.
     */
    public static final class DirectoryTarget {
        private static final String GIT = ".git";
        private static final int NAME_BYTES_MAX = 255;
        private static final int PATH_BYTES_MAX = 4095;
        private static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

        private final Path root;
        private final String prefix;

        /** @param prefix the prefix to strip from each key */
        public DirectoryTarget(Path root, String prefix) throws IOException {
            this.root = root;
            this.prefix = prefix;
            Files.createDirectories(root);
            try (Stream<Path> content = Files.list(root)) {
                if (content.anyMatch(each -> !each.endsWith(GIT))) {
                    throw CtlException.refused(root + " is not empty", "specify a new or empty directory");
                }
            }
        }

        /** @return the reason that the key cannot be written as a file, or empty on success */
        public Optional<String> write(byte[] key, byte[] value) throws IOException {
            Optional<String> text = LosslessUtf8.decode(key);
            if (text.isEmpty()) {
                return Optional.of("the key is not UTF-8");
            }
            String name = text.get().startsWith(prefix) ? text.get().substring(prefix.length()) : text.get();
            boolean folder = text.get().endsWith("/") && value.length == 0;
            if (folder && name.isEmpty()) {
                return Optional.empty();
            }
            for (String segment :
                    name.substring(0, name.length() - (folder ? 1 : 0)).split("/", -1)) {
                if (segment.equalsIgnoreCase(GIT)) {
                    return Optional.of("the key would change Git's own files");
                }
                if (segment.isEmpty() || segment.equals(".") || segment.equals("..") || segment.indexOf('\0') >= 0) {
                    return Optional.of("the key is not a relative path");
                }
                if (segment.getBytes(java.nio.charset.StandardCharsets.UTF_8).length > NAME_BYTES_MAX) {
                    return Optional.of("a path segment of the key is too long for a file name");
                }
            }
            try {
                return writeBelow(root.resolve(name), value, folder);
            } catch (InvalidPathException e) {
                return Optional.of("the key is not a valid path on this system: " + e.getReason());
            }
        }

        private Optional<String> writeBelow(Path file, byte[] value, boolean folder) throws IOException {
            if (file.toAbsolutePath().toString().getBytes(StandardCharsets.UTF_8).length > PATH_BYTES_MAX) {
                return Optional.of("the key is too long for a path");
            }
            if (!file.normalize().startsWith(root.normalize())) {
                return Optional.of("the key resolves to a path outside the directory");
            }
            Path directory = folder ? file : file.getParent();
            boolean directoryExists = Files.isDirectory(directory);
            for (Path parent = directory; !directoryExists && !parent.equals(root); parent = parent.getParent()) {
                if (Files.isRegularFile(parent)) {
                    return Optional.of(
                            "it collides with the key that was written to the file " + root.relativize(parent));
                }
            }
            if (!folder && Files.isDirectory(file)) {
                return Optional.of("it collides with longer keys that needed a directory of this name");
            }
            try {
                if (!directoryExists) {
                    Files.createDirectories(directory);
                }
                if (!folder) {
                    // Files.write would open the file again and truncate it, after which ext4 flushes it on close.
                    try (OutputStream out = Channels.newOutputStream(Files.newByteChannel(
                            file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), OWNER_ONLY))) {
                        out.write(value);
                    }
                }
                return Optional.empty();
            } catch (FileSystemException e) {
                throw new IOException("cannot write " + file + ": " + ErrorMessages.reason(e), e);
            }
        }
    }
}
