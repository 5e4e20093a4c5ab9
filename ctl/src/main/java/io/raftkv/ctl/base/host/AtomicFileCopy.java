package io.raftkv.ctl.base.host;

import io.raftkv.util.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;

/**
 * Copies a file to a host atomically: writes a temporary file next to the target, verifies its SHA-256, fsyncs it and
 * renames it. {@code scp} is unsuitable because it writes in place, cannot become root, and leaves a partial file under
 * the final name if the connection breaks.
 */
public final class AtomicFileCopy {
    /** EX_IOERR from sysexits.h. */
    static final int INCOMPLETE_STATUS = 74;

    private AtomicFileCopy() {}

    static HostCommand command(CopySource source, HostFileSpec target, boolean asRoot, Duration timeout)
            throws IOException {
        List<String> arguments = List.of(
                "sh",
                "-c",
                ShellScript.load("atomic-copy.sh"),
                "copy to",
                target.path(),
                target.mode(),
                sha256(source),
                target.owner().orElse(""));
        return new HostCommand(arguments, asRoot, out -> send(source, out), timeout);
    }

    private static void send(CopySource source, OutputStream out) throws IOException {
        try (InputStream in = source.open()) {
            in.transferTo(out);
        }
    }

    private static String sha256(CopySource source) throws IOException {
        MessageDigest digest = Sha256.newDigest();
        send(source, new DigestOutputStream(OutputStream.nullOutputStream(), digest));
        return HexFormat.of().formatHex(digest.digest());
    }
}
