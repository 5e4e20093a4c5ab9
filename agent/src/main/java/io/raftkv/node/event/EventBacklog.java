package io.raftkv.node.event;

import io.raftkv.api.Json;
import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.event.EventRecord;
import io.raftkv.api.event.EventRecords;
import io.raftkv.audit.AuditReader;
import io.raftkv.audit.RotatingAuditWriter;
import io.raftkv.config.AuditConfig;
import io.raftkv.disk.AtomicFile;
import io.raftkv.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads records from this node's disk that the event log may lack. An unreadable file never stops the node. */
public final class EventBacklog {
    private static final Logger LOG = LoggerFactory.getLogger(EventBacklog.class);

    /** Limits the work at each start. */
    private static final int AUDIT_LINES_MAX = 2000;

    private final AtomicFile preservedFile;
    private final RotatingAuditWriter auditFiles;
    private volatile Optional<EventRecords> preserved;

    public EventBacklog(Disk disk, Path dataDirectory, AuditConfig audit) {
        this.preservedFile = new AtomicFile(disk, dataDirectory.resolve(EventRecords.PRESERVED_FILE));
        this.auditFiles = new RotatingAuditWriter(audit.dir(), audit.maxSizeBytes(), audit.keep());
        this.preserved = read(preservedFile);
    }

    /** Returns the records that a restore saved from the cluster that it replaced, until they have been imported. */
    public Optional<EventRecords> preserved() {
        return preserved;
    }

    void deletePreserved() {
        if (preserved.isPresent()) {
            preserved = Optional.empty();
            try {
                preservedFile.delete();
            } catch (IOException e) {
                LOG.warn("cannot delete the imported events file={} error={}", preservedFile.path(), e.toString());
            }
        }
    }

    /** Returns the newest entries of the audit log, oldest first. */
    List<EventRecord> auditRecords(UUID clusterId) {
        Deque<String> lines = new ArrayDeque<>();
        try {
            AuditReader.newestFirst(auditFiles, line -> lines.offerFirst(line) && lines.size() < AUDIT_LINES_MAX);
        } catch (IOException e) {
            LOG.warn("cannot read earlier audit entries for the event log error={}", e.toString());
        }
        return lines.stream().flatMap(line -> parse(line, clusterId).stream()).toList();
    }

    private static Optional<EventRecord> parse(String line, UUID clusterId) {
        try {
            return Optional.of(EventRecord.of(clusterId, Json.mapper().readValue(line, AuditEntry.class)));
        } catch (IOException | RuntimeException corruptLine) {
            return Optional.empty();
        }
    }

    private static Optional<EventRecords> read(AtomicFile file) {
        try {
            Optional<byte[]> content = file.read();
            return content.isEmpty()
                    ? Optional.empty()
                    : Optional.ofNullable(Json.mapper().readValue(content.get(), EventRecords.class));
        } catch (IOException e) {
            LOG.warn("cannot import the events from before the restore file={} error={}", file.path(), e.toString());
            return Optional.empty();
        }
    }
}
