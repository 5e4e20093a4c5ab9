package io.raftkv.ctl.feature.kv.transfer;

import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.keys.LosslessUtf8;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;

/**
 * Converts file names to keys. Linux file names are bytes, and Java maps all undecodable bytes to the same character,
 * so two names could produce the same key. This class reads the original bytes from the path's URI.
 */
final class FileNameDecoder {
    private FileNameDecoder() {}

    /**
     * Returns a file's path relative to a directory.
     *
     * @throws CtlException if the path is not valid UTF-8
     */
    static String relativeName(Path root, Path file) {
        String relative = root.relativize(file).toString();
        if (relative.chars().allMatch(each -> each < 0x80)) {
            return relative;
        }
        byte[] name = bytes(file.toUri().getRawPath().substring(rootLength(root)));
        return LosslessUtf8.decode(name)
                .orElseThrow(() -> CtlException.usage(
                        "the file name " + escaped(name) + " is not UTF-8, so it cannot be a key",
                        "nothing was written; rename the file, or skip it with --exclude"));
    }

    private static int rootLength(Path root) {
        String uri = root.toUri().getRawPath();
        return uri.endsWith("/") ? uri.length() : uri.length() + 1;
    }

    private static byte[] bytes(String escapedPath) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int i = 0; i < escapedPath.length(); i++) {
            if (escapedPath.charAt(i) == '%') {
                bytes.write(Integer.parseInt(escapedPath, i + 1, i + 3, 16));
                i += 2;
            } else {
                bytes.write(escapedPath.charAt(i));
            }
        }
        return bytes.toByteArray();
    }

    private static String escaped(byte[] name) {
        StringBuilder text = new StringBuilder();
        for (byte each : name) {
            if (each >= ' ' && each < 0x7F) {
                text.append((char) each);
            } else {
                text.append(String.format("\\x%02x", each & 0xFF));
            }
        }
        return text.toString();
    }
}
