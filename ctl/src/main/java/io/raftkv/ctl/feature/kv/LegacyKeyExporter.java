package io.raftkv.ctl.feature.kv;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.command.LogPosition;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.base.host.AgentBinaryLocator;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.backup.TemporaryRestoreDirectory;
import io.raftkv.ctl.service.backup.ThrowawayAgent;
import io.raftkv.ctl.service.backup.UnrestorableException;
import io.raftkv.ctl.service.keys.AgentKeyState;
import io.raftkv.ctl.service.keys.KeyCursor;
import io.raftkv.ctl.service.keys.KeyRecord;
import io.raftkv.ctl.service.keys.KeySelection;
import io.raftkv.disk.Disk;
import io.raftkv.disk.LocalDisk;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotStore;
import io.raftkv.wal.FileSegmentSink;
import io.raftkv.wal.WalConcatenator;
import io.raftkv.wal.WalScanner;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/**
 * Exports keys with a {@code raftkv-agent} up to 1.3.0, which lacks {@code offline history --export}. Each export starts
 * a temporary agent, which replays the log again.
 */
record LegacyKeyExporter(Invocation invocation, KeySelection selection, TemporaryRestoreDirectory workspace) {
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(10);
    private static final long SEGMENT_BYTES = 64L << 20;

    void export(UnpackedLog log, long index, Path file) throws IOException {
        Path data = workspace.path().resolve("agent/data");
        copyUpTo(log, index, data);
        try (ThrowawayAgent agent =
                        ThrowawayAgent.start(AgentBinaryLocator.find(invocation.environment()), workspace, data);
                Writer out = Files.newBufferedWriter(file)) {
            agent.awaitReady(invocation.explicitTimeout().orElse(READY_TIMEOUT));
            KeyCursor keys = selection.scan(new AgentKeyState(agent.client()));
            for (Optional<KeyRecord> key = keys.next(); key.isPresent(); key = keys.next()) {
                ObjectNode line = key.get().toJson();
                if (key.get().life() instanceof KeyTtl.Held held) {
                    line.put("holder", held.session());
                }
                out.write(Json.text(line) + "\n");
            }
        } catch (UnrestorableException e) {
            throw new CtlException(
                    ExitCode.DAMAGED, "cannot load the state at index " + index + ": " + e.getMessage(), null, e);
        }
        new LocalDisk().deleteTree(data.getParent());
    }

    /** Creates a data directory that ends at an index. The snapshot's immutable SST files are hard-linked. */
    private static void copyUpTo(UnpackedLog source, long index, Path target) throws IOException {
        Path directory = source.directory();
        Disk disk = new LocalDisk();
        Files.createDirectories(target);
        Optional<PublishedSnapshot> snapshot = source.snapshot();
        if (snapshot.isPresent()) {
            Path copy = Files.createDirectories(
                    target.resolve(directory.relativize(snapshot.get().directory())));
            for (Path file : disk.list(snapshot.get().directory())) {
                if (file.toString().endsWith(".sst")) {
                    Files.createLink(copy.resolve(file.getFileName()), file);
                } else {
                    Files.copy(file, copy.resolve(file.getFileName()));
                }
            }
            new SnapshotStore(disk, target).markAllPublished();
        }
        LogPosition base = snapshot.map(each -> each.manifest().position()).orElse(new LogPosition(0, 0));
        if (index > base.index()) {
            UUID cluster = new WalScanner(disk, directory)
                    .upTo(base.index() + 1)
                    .run()
                    .segments()
                    .get(0)
                    .clusterId();
            try (FileSegmentSink files = new FileSegmentSink(disk, target)) {
                WalConcatenator log = new WalConcatenator(cluster, base.index(), base.term(), SEGMENT_BYTES, files);
                log.append(disk, directory, cluster, index);
                log.finish();
            }
        }
    }
}
