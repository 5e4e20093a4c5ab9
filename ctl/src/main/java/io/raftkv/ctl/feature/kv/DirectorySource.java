package io.raftkv.ctl.feature.kv;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.disk.TextFileReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads records from a directory tree. Each key is the prefix plus a file's relative path, and its value is the file's
 * content. Links and special files are skipped, but the root may be a link.
 */
final class DirectorySource implements RecordSource {
    private static final Pattern IGNORED_FILES =
            Pattern.compile("\\.DS_Store|Thumbs\\.db|desktop\\.ini|\\.~lock\\..*#|\\..+\\.sw[a-p]|.+~|#.+#|\\._.+");

    private record SourceFile(Path file, String key) {}

    private final List<SourceFile> files = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();
    private long totalBytes;
    private int position;

    /**
     * @param include a glob that a file's name or relative path must match, or empty for all files
     * @throws CtlException if any file cannot be imported, before anything is written
     */
    public DirectorySource(Path directory, String prefix, Optional<String> include) throws IOException {
        Path root = directory.toRealPath();
        if (!Files.isDirectory(root)) {
            throw new NotDirectoryException(directory.toString());
        }
        Optional<PathMatcher> matcher = include.map(glob -> root.getFileSystem().getPathMatcher("glob:" + glob));
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                Path relative = root.relativize(file);
                if (matcher.isPresent()
                        && !matcher.get().matches(relative)
                        && !matcher.get().matches(relative.getFileName())) {
                    return FileVisitResult.CONTINUE;
                }
                if (matcher.isEmpty()
                        && IGNORED_FILES.matcher(file.getFileName().toString()).matches()) {
                    skipped.add(relative + ": created by a file manager or an editor; use --include to import it");
                    return FileVisitResult.CONTINUE;
                }
                if (!attributes.isRegularFile()) {
                    skipped.add(relative + ": not a regular file");
                    return FileVisitResult.CONTINUE;
                }
                files.add(new SourceFile(file, prefix + FileNameDecoder.relativeName(root, file)));
                check(file, attributes.size());
                totalBytes += attributes.size();
                return FileVisitResult.CONTINUE;
            }
        });
        files.sort((one, other) -> one.key().compareTo(other.key()));
    }

    private static void check(Path file, long bytes) {
        if (bytes > SizeLimits.VALUE_BYTES_MAX) {
            throw new CtlException(
                    ExitCode.USAGE,
                    file + " is " + HumanSize.format(bytes) + ", but the maximum value size is "
                            + HumanSize.format(SizeLimits.VALUE_BYTES_MAX),
                    "nothing was written; move the file elsewhere, or select other files with --include");
        }
        if (!Files.isReadable(file)) {
            throw new CtlException(
                    ExitCode.USAGE,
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
                TextFileReader.bytes(entry.file(), SizeLimits.VALUE_BYTES_MAX),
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
