package io.raftkv.ctl.feature.kv;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.EtcdSnapshotHeader;
import io.raftkv.ctl.base.output.CtlException;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** Recognizes the snapshots and backups that users mistake for exports, whether or not they are compressed. */
final class SnapshotFileCheck {
    private static final int TAR_HEADER_BYTES = 512;
    private static final int TAR_MAGIC_OFFSET = 257;

    private SnapshotFileCheck() {}

    /** @throws CtlException if the file is a snapshot or an archive */
    static void reject(String name, FileChannel file) throws IOException {
        byte[] header = Arrays.copyOf(header(file), TAR_HEADER_BYTES);
        if (EtcdSnapshotHeader.matches(header)) {
            throw new CtlException(
                    ExitCode.USAGE,
                    name + " is an etcd snapshot (a bbolt database), which cannot be imported",
                    SourceStoreKind.ETCD.exportAdvice());
        }
        String text = new String(header, StandardCharsets.ISO_8859_1);
        // A Consul snapshot is a tar archive whose first file is meta.json.
        if (text.startsWith("meta.json\0")) {
            throw new CtlException(
                    ExitCode.USAGE,
                    name + " is a Consul snapshot (from consul snapshot save), which cannot be imported",
                    SourceStoreKind.CONSUL.exportAdvice());
        }
        if (text.startsWith("\0ustar", TAR_MAGIC_OFFSET - 1)) {
            throw new CtlException(
                    ExitCode.USAGE,
                    name + " is a tar archive, which cannot be imported",
                    "for a RaftKV backup: raftkvctl restore keys --prefix PREFIX --backup FILE; otherwise, extract the archive and use --dir");
        }
    }

    private static byte[] header(FileChannel file) throws IOException {
        InputStream unclosed = new FilterInputStream(Channels.newInputStream(file.position(0))) {
            @Override
            public void close() {
                // The caller reads the file again.
            }
        };
        try (InputStream content = new GZIPInputStream(unclosed)) {
            return content.readNBytes(TAR_HEADER_BYTES);
        } catch (ZipException | EOFException notGzip) {
            return Channels.newInputStream(file.position(0)).readNBytes(TAR_HEADER_BYTES);
        }
    }
}
