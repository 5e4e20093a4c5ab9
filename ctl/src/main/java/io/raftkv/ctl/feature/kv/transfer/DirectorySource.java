package io.raftkv.ctl.feature.kv.transfer;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Hazard;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.service.keys.KeyWrite;
import io.raftkv.disk.TextFileReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads records from a directory tree. Each key is the prefix plus a file's relative path, and its value is the file's
 * content. A link to a file in the tree is followed, other links and special files are refused, and the root may be a
 * link.
 */
final class DirectorySource implements RecordSource {
    private record SourceFile(Path file, String key) {}

    private final Path root;
    private final String prefix;
    private final FileSelection selection;
    private final boolean prune;
    private final boolean skipLinks;
    private final List<SourceFile> files = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();
    private long totalBytes;
    private int position;

    /**
     * @param prune whether the keys that have no file will be deleted
     * @param skipLinks whether to skip a file instead of refusing it, unless {@code prune} would delete its key
     * @throws CtlException if any file cannot be imported, before anything is written
     */
    public DirectorySource(Path directory, String prefix, FileSelection selection, boolean prune, boolean skipLinks)
            throws IOException {
        this.root = directory.toRealPath();
        this.prefix = prefix;
        this.selection = selection;
        this.prune = prune;
        this.skipLinks = skipLinks;
        if (!Files.isDirectory(root)) {
            throw new NotDirectoryException(directory.toString());
        }
        for (Path parent = root.getParent(); parent != null; parent = parent.getParent()) {
            checkSubmodules(parent);
        }
        walk(root);
        files.sort((one, other) -> one.key().compareTo(other.key()));
    }

    private void walk(Path directory) throws IOException {
        checkSubmodules(directory);
        List<Path> entries;
        try (Stream<Path> listed = Files.list(directory)) {
            entries =
                    listed.filter(entry -> !selection.excludes(relative(entry))).toList();
        }
        for (Path entry : entries) {
            BasicFileAttributes attributes =
                    Files.readAttributes(entry, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            boolean linksToDirectory = attributes.isSymbolicLink() && Files.isDirectory(entry);
            if (attributes.isDirectory() || (linksToDirectory && isVolumeLink(entry))) {
                walk(entry);
            } else if (linksToDirectory || selection.includes(relative(entry))) {
                // A linked directory may contain included files, even if its own name does not match.
                visit(entry, attributes);
            }
        }
    }

    private void visit(Path file, BasicFileAttributes attributes) throws IOException {
        if (FileSelection.isTemporary(relative(file))) {
            skipped.add(relative(file) + ": created by a file manager or an editor");
            return;
        }
        Optional<Path> content = attributes.isRegularFile() ? Optional.of(file) : linkTarget(file);
        if (content.isEmpty()) {
            skipped.add(relative(file) + ": not a regular file");
            return;
        }
        String key = prefix + FileNameDecoder.relativeName(root, file);
        long bytes = Files.size(content.get());
        check(content.get(), bytes);
        GitCheckout.requireContent(content.get());
        files.add(new SourceFile(content.get(), key));
        totalBytes += bytes;
    }

    private String relative(Path file) {
        return root.relativize(file).toString();
    }

    private void checkSubmodules(Path directory) throws IOException {
        for (Path submodule : GitCheckout.submodules(directory)) {
            if (submodule.startsWith(root) && !selection.excludes(relative(submodule))) {
                GitCheckout.requireCheckedOut(submodule);
            }
        }
    }

    /** Returns whether a link leads into the current version of the Kubernetes volume that contains it. */
    private static boolean isVolumeLink(Path link) throws IOException {
        Path volume = link.getParent().toRealPath();
        Path target = volume.relativize(link.toRealPath());
        return target.getNameCount() == 2
                && FileSelection.VOLUME_VERSION
                        .matcher(target.getName(0).toString())
                        .matches();
    }

    /** Refuses a target outside the tree, with which a commit could publish any file of the machine that imports it. */
    private Optional<Path> linkTarget(Path file) throws IOException {
        String problem = "is not a regular file";
        if (Files.isSymbolicLink(file)) {
            problem = "is a symbolic link to " + Files.readSymbolicLink(file) + ", which ";
            if (Files.isRegularFile(file)) {
                Path target = file.toRealPath();
                if (target.startsWith(root)
                        && !("/" + root.relativize(target)).contains("/" + GitCheckout.METADATA + "/")) {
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
        String remedy = "nothing was written; replace it with a regular file or directory, or skip it with --exclude";
        throw prune
                ? CtlException.usage(file + " " + problem, remedy)
                : Hazard.INCOMPLETE.refusal(ExitCode.USAGE, file + " " + problem, remedy);
    }

    private static void check(Path file, long bytes) {
        if (bytes > KeyWrite.VALUE_BYTES_MAX) {
            throw CtlException.usage(
                    file + " is " + HumanSize.format(bytes) + ", but the limit for a value is "
                            + HumanSize.format(KeyWrite.VALUE_BYTES_MAX),
                    "nothing was written; move the file elsewhere, or skip it with --exclude");
        }
        if (!Files.isReadable(file)) {
            throw CtlException.usage(
                    "cannot read " + file + ": permission denied",
                    "nothing was written; make the file readable, or skip it with --exclude");
        }
    }

    @Override
    public long count() {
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
