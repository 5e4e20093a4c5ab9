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

/** What a {@link FakeAgent} answers to {@code GET /admin/backup}: bytes that it was given, or a directory's backup. */
final class FakeBackups {
    private byte[] archive = new byte[0];
    private int bytesSent;
    private Path directory;
    private long snapshotIndex;
    private long keyCount;

    synchronized void give(byte[] whole, int sent) {
        archive = whole;
        bytesSent = sent;
        directory = null;
    }

    /** @param data of {@link DataDirectoryFixture} */
    synchronized void of(Path data, long snapshot, long keys) {
        directory = data;
        snapshotIndex = snapshot;
        keyCount = keys;
    }

    synchronized void send(HttpExchange exchange, long applied) throws IOException {
        if (directory != null) {
            archive = made(exchange.getRequestURI(), applied);
            bytesSent = archive.length;
        }
        exchange.getResponseHeaders().set("X-Raftkv-Backup-Content-Bytes", Integer.toString(archive.length));
        // With a length that is not kept the connection ends short; in chunks this server would end it properly.
        exchange.sendResponseHeaders(200, bytesSent == archive.length ? 0 : archive.length);
        exchange.getResponseBody().write(archive, 0, bytesSent);
        exchange.getResponseBody().flush();
        if (bytesSent == archive.length) {
            exchange.getResponseBody().close();
        }
    }

    private byte[] made(URI request, long applied) throws IOException {
        Map<String, String> asked = Arrays.stream(request.getQuery().split("&"))
                .map(parameter -> parameter.split("=", 2))
                .collect(Collectors.toMap(parameter -> parameter[0], parameter -> parameter[1]));
        BackupStart start = asked.containsKey("parent")
                ? new BackupStart.Continuation(
                        asked.get("parent"),
                        UUID.fromString(asked.get("cluster_id")),
                        Long.parseLong(asked.get("epoch")),
                        new LogPosition(
                                Long.parseLong(asked.get("after_term")), Long.parseLong(asked.get("after_index"))),
                        1000 + applied)
                : new BackupStart.Snapshot(directory.resolve("snapshots/snapshot-" + snapshotIndex));
        ArchivedStateSummary end = new ArchivedStateSummary(applied, keyCount, DataDirectoryFixture.HASH);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            PreparedBackup.of(new LocalDisk(), new BackupSource(start, directory, end, "node1 test"), Instant.now())
                    .writeTo(bytes, BackupProgressListener.NONE);
        } catch (WalGapException | WalCorruptException | BackupInvalidException e) {
            throw new FakeFailure(ErrorCode.NO_CONTINUATION, e.getMessage(), null);
        }
        return bytes.toByteArray();
    }
}
