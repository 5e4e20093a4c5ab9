package io.raftkv.ctl.feature.kv.transfer;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Hazard;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.feature.kv.syntax.KeyGlob;
import io.raftkv.ctl.service.keys.KeyWrite;
import io.raftkv.disk.TextFileReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads records from a directory tree. Each key is the prefix plus a file's relative path, and its value is the file's
 * content. A link to a file in the tree is followed, other links and special files are refused, and the root may be a
 * link.
 */
final class DirectorySource implements RecordSource {
    private static final Pattern IGNORED_FILES =
            Pattern.compile("\\.DS_Store|Thumbs\\.db|desktop\\.ini|\\.~lock\\..*#|\\..+\\.sw[a-p]|.+~|#.+#|\\._.+");

    private static final String GIT = ".git";
    /** Emacs locks a file with a dangling link. */
    private static final String EMACS_LOCK_PREFIX = ".#";

    private record SourceFile(Path file, String key) {}

    private final List<SourceFile> files = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();
    private long totalBytes;
    private int position;

    /**
     * @param include a glob that a file's name or relative path must match, or empty for all files
     * @param prune whether the keys that have no file will be deleted
     * @param skipLinks whether to skip a file instead of refusing it, unless {@code prune} would delete its key
     * @throws CtlException if any file cannot be imported, before anything is written
     */
    public DirectorySource(Path directory, String prefix, Optional<KeyGlob> include, boolean prune, boolean skipLinks)
            throws IOException {
        Path root = directory.toRealPath();
        if (!Files.isDirectory(root)) {
            throw new NotDirectoryException(directory.toString());
        }
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path each, BasicFileAttributes attributes) {
                return prune && each.endsWith(GIT) ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Path relative = root.relativize(file);
                String name = file.getFileName().toString();
                boolean included = include.isEmpty() || include.get().matches(relative.toString());
                // A linked directory may contain included files, even if its own name does not match.
                if ((prune && name.equals(GIT)) || !(included || Files.isDirectory(file))) {
                    return FileVisitResult.CONTINUE;
                }
                if ((prune || include.isEmpty()) && IGNORED_FILES.matcher(name).matches()) {
                    skipped.add(relative + ": created by a file manager or an editor"
                            + (prune ? "" : "; use --include to import it"));
                } else if (attributes.isRegularFile()) {
                    add(file, prefix + FileNameDecoder.relativeName(root, file), attributes.size());
                } else {
                    Optional<Path> target = name.startsWith(EMACS_LOCK_PREFIX)
                            ? Optional.empty()
                            : linkTarget(root, file, prune, skipLinks);
                    if (target.isPresent()) {
                        add(target.get(), prefix + FileNameDecoder.relativeName(root, file), Files.size(target.get()));
                    } else {
                        skipped.add(relative + ": not a regular file");
                    }
                }
                return FileVisitResult.CONTINUE;
            }
        });
        files.sort((one, other) -> one.key().compareTo(other.key()));
    }

    private void add(Path file, String key, long bytes) {
        check(file, bytes);
        files.add(new SourceFile(file, key));
        totalBytes += bytes;
    }

    /** Refuses a target outside the tree, with which a commit could publish any file of the machine that imports it. */
    private static Optional<Path> linkTarget(Path root, Path file, boolean prune, boolean skipLinks)
            throws IOException {
        String problem = "is not a regular file";
        if (Files.isSymbolicLink(file)) {
            problem = "is a symbolic link to " + Files.readSymbolicLink(file) + ", which ";
            if (Files.isRegularFile(file)) {
                Path target = file.toRealPath();
                if (target.startsWith(root) && !("/" + root.relativize(target)).contains("/" + GIT + "/")) {
                    return Optional.of(target);
                }
                problem += "is outside the imported files";
            } else {
                problem += Files.exists(file) ? "is not a regular file" : "does not exist";
            }
        }
        if (skipLinks && !prune) {
            return Optional.empty();
        }
        String remedy = "nothing was written; remove it, or import a copy of the tree without links (cp -rL)";
        throw prune
                ? CtlException.usage(file + " " + problem, remedy)
                : Hazard.INCOMPLETE.refusal(ExitCode.USAGE, file + " " + problem, remedy);
    }

    private static void check(Path file, long bytes) {
        if (bytes > KeyWrite.VALUE_BYTES_MAX) {
            throw CtlException.usage(
                    file + " is " + HumanSize.format(bytes) + ", but the limit for a value is "
                            + HumanSize.format(KeyWrite.VALUE_BYTES_MAX),
                    "nothing was written; move the file elsewhere, or select other files with --include");
        }
        if (!Files.isReadable(file)) {
            throw CtlException.usage(
                    "cannot read " + file + ": permission denied",
                    "nothing was written; make the file readable, or select other files with --include");
        }
    }

    public int fileCount() {
        return files.size();
    }

    @Override
    public TransferRecord next() throws IOException {
        if (position == files.size()) {
            return null;
        }
        SourceFile entry = files.get(position++);
        return new TransferRecord(
                entry.key().getBytes(StandardCharsets.UTF_8),
                TextFileReader.bytes(entry.file(), KeyWrite.VALUE_BYTES_MAX),
                Optional.empty(),
                0,
                entry.file().toString());
    }

    @Override
    public long totalBytes() {
        return totalBytes;
    }

    @Override
    public List<String> skipped() {
        return List.copyOf(skipped);
    }

    @Override
    public void close() {}
}
