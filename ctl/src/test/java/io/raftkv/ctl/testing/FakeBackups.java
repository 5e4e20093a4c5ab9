package io.raftkv.ctl.testing;

import com.sun.net.httpserver.HttpExchange;
import io.raftkv.api.ErrorCode;
import io.raftkv.backup.ArchivedStateSummary;
import io.raftkv.backup.BackupInvalidException;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.BackupSource;
import io.raftkv.backup.BackupStart;
import io.raftkv.backup.PreparedBackup;
import io.raftkv.command.LogPosition;
import io.raftkv.ctl.testing.FakeAgent.FakeFailure;
import io.raftkv.disk.LocalDisk;
import io.raftkv.wal.WalCorruptException;
import io.raftkv.wal.WalGapException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

/** Serves {@code GET /admin/backup} for a {@link FakeAgent}, from either fixed bytes or a data directory. */
final class FakeBackups {
    private byte[] archive = new byte[0];
    private int bytesSent;
    private Path directory;
    private long snapshotIndex;
    private long keyCount;

    synchronized void give(byte[] content, int sent) {
        archive = content;
        bytesSent = sent;
        directory = null;
    }

    /**
     * @param data a directory that {@link DataDirectoryFixture} created
     */
    synchronized void of(Path data, long snapshot, long keys) {
        directory = data;
        snapshotIndex = snapshot;
        keyCount = keys;
    }

    synchronized void send(HttpExchange exchange, long applied) throws IOException {
        if (directory != null) {
            archive = createArchive(exchange.getRequestURI(), applied);
            bytesSent = archive.length;
        }
        exchange.getResponseHeaders().set("X-Raftkv-Backup-Content-Bytes", Integer.toString(archive.length));
        // To simulate a truncated response, declare the full Content-Length and send fewer bytes. With chunked
        // encoding, this server would terminate the body properly.
        exchange.sendResponseHeaders(200, bytesSent == archive.length ? 0 : archive.length);
        exchange.getResponseBody().write(archive, 0, bytesSent);
        exchange.getResponseBody().flush();
        if (bytesSent == archive.length) {
            exchange.getResponseBody().close();
        }
    }

    private byte[] createArchive(URI request, long applied) throws IOException {
        Map<String, String> parameters = Arrays.stream(request.getQuery().split("&"))
                .map(parameter -> parameter.split("=", 2))
                .collect(Collectors.toMap(parameter -> parameter[0], parameter -> parameter[1]));
        BackupStart start = parameters.containsKey("parent")
                ? new BackupStart.Continuation(
                        parameters.get("parent"),
                        UUID.fromString(parameters.get("cluster_id")),
                        Long.parseLong(parameters.get("epoch")),
                        new LogPosition(
                                Long.parseLong(parameters.get("after_term")),
                                Long.parseLong(parameters.get("after_index"))),
                        1000 + applied)
                : new BackupStart.Snapshot(directory.resolve("snapshots/snapshot-" + snapshotIndex));
        ArchivedStateSummary end = new ArchivedStateSummary(applied, keyCount, DataDirectoryFixture.HASH);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            PreparedBackup.of(
                            new LocalDisk(),
                            new BackupSource(start, directory, end, "node1 test", null, null, null),
                            Instant.now())
                    .writeTo(bytes, BackupProgressListener.NONE);
        } catch (WalGapException | WalCorruptException | BackupInvalidException e) {
            throw new FakeFailure(ErrorCode.NO_CONTINUATION, e.getMessage(), null);
        }
        return bytes.toByteArray();
    }
}
