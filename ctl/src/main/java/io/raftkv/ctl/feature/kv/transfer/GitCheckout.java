package io.raftkv.ctl.feature.kv.transfer;

import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.disk.TextFileReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Refuses a checkout that Git has not completed, because its keys would be deleted or get placeholders as values. */
final class GitCheckout {
    static final String METADATA = ".git";

    private static final Pattern SUBMODULE_PATH = Pattern.compile("(?m)^\\s*path\\s*=\\s*\"?(.+?)\"?\\s*$");
    private static final String GIT_CRYPT_HEADER = "\0GITCRYPT\0";
    private static final String LFS_HEADER = "version https://git-lfs.github.com/spec/v1";

    private GitCheckout() {}

    /** Returns the submodules that the directory's {@code .gitmodules} lists, if it has that file. */
    static List<Path> submodules(Path directory) throws IOException {
        Path file = directory.resolve(".gitmodules");
        if (!Files.isRegularFile(file)) {
            return List.of();
        }
        return SUBMODULE_PATH
                .matcher(TextFileReader.read(file))
                .results()
                .map(match -> directory.resolve(match.group(1)).normalize())
                .toList();
    }

    static void requireCheckedOut(Path submodule) throws IOException {
        try (Stream<Path> entries = Files.isDirectory(submodule) ? Files.list(submodule) : Stream.empty()) {
            if (entries.allMatch(entry -> entry.endsWith(METADATA))) {
                throw refusal(
                        submodule + " is a submodule that is not checked out", "submodule update --init --recursive");
            }
        }
    }

    static void requireContent(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            String start = new String(in.readNBytes(LFS_HEADER.length()), StandardCharsets.ISO_8859_1);
            if (start.startsWith(GIT_CRYPT_HEADER)) {
                throw refusal(file + " is still encrypted by git-crypt", "crypt unlock");
            }
            if (start.equals(LFS_HEADER)) {
                throw refusal(file + " is a Git LFS pointer", "lfs pull");
            }
        }
    }

    private static CtlException refusal(String problem, String gitArguments) {
        return CtlException.refused(
                problem + "; nothing was written", "git " + gitArguments + "\nor skip the path with --exclude");
    }
}
