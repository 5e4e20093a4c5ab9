package io.raftkv.ctl.service.repository;

import io.raftkv.api.Json;
import io.raftkv.ctl.base.host.ProcessIdentity;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.service.repository.catalog.BackupId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/**
 * Identifies a process that is using a repository, as recorded in a lock file or an incoming backup's marker.
 *
 * @param exclusive whether the lock excludes all other processes
 * @param process the PID, start time and boot ID
 * @param pidNamespace the PID's namespace, because containers on the same machine have their own PIDs
 * @param schedule the context name of the schedule that started this run, or {@code null}
 * @param subject the ID of the backup being created, or {@code null}
 * @param parent that backup's parent, or {@code null}
 */
public record RepositoryLockHolder(
        String operation,
        boolean exclusive,
        String user,
        String host,
        ProcessIdentity process,
        String pidNamespace,
        long sinceMillis,
        String schedule,
        String subject,
        String parent) {
    private static final Path PID_NAMESPACE = Path.of("/proc/self/ns/pid");
    private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    static RepositoryLockHolder ofThisProcess(String operation, boolean exclusive, Instant since) throws IOException {
        return new RepositoryLockHolder(
                operation,
                exclusive,
                System.getProperty("user.name"),
                Files.readString(HOST_NAME).strip(),
                ProcessIdentity.ofThisProcess(),
                namespaceOfThisProcess(),
                since.toEpochMilli(),
                null,
                null,
                null);
    }

    RepositoryLockHolder ofSchedule(String name) {
        return new RepositoryLockHolder(
                operation, exclusive, user, host, process, pidNamespace, sinceMillis, name, subject, parent);
    }

    RepositoryLockHolder forBackup(BackupId id, String parentId) {
        return new RepositoryLockHolder(
                operation, exclusive, user, host, process, pidNamespace, sinceMillis, schedule, id.value(), parentId);
    }

    /**
     * Returns whether the two holders conflict. Runs of the same schedule on one machine never overlap, however long
     * they take.
     */
    boolean conflictsWith(RepositoryLockHolder other) {
        boolean sameRun = schedule != null && schedule.equals(other.schedule) && host.equals(other.host);
        return exclusive || other.exclusive || sameRun && !hasDifferentBootId(other);
    }

    /**
     * Returns whether the boot IDs differ. The other process is then either dead, although its lock has not expired, or
     * on another machine.
     */
    private boolean hasDifferentBootId(RepositoryLockHolder other) {
        return process != null && other.process != null && !Objects.equals(process.bootId(), other.process.bootId());
    }

    byte[] encode() {
        return Json.bytes(this);
    }

    /** Decodes a lock file. Returns empty if the file is incomplete, in which case only its age matters. */
    static Optional<RepositoryLockHolder> decode(byte[] bytes) {
        try {
            return Optional.of(Json.mapper().readValue(bytes, RepositoryLockHolder.class));
        } catch (IOException | IllegalArgumentException halfWritten) {
            return Optional.empty();
        }
    }

    /**
     * Returns whether the process is known to be dead. This cannot be determined for another machine, boot or
     * container.
     */
    boolean isKnownDead() throws IOException {
        boolean observable = process != null
                && process.bootId().equals(ProcessIdentity.ofThisProcess().bootId())
                && namespaceOfThisProcess().equals(pidNamespace);
        return observable && process.state().isEmpty();
    }

    private static String namespaceOfThisProcess() throws IOException {
        return Files.readSymbolicLink(PID_NAMESPACE).toString();
    }

    /** Formats the holder for display: {@code backup create by root on ops1, process 4711, for 3m}. */
    public String describe(Instant now) {
        return operation + " by " + user + " on " + host + ", process " + (process == null ? "?" : process.pid())
                + ", for "
                + HumanDuration.format(
                        Duration.between(Instant.ofEpochMilli(sinceMillis), now).abs());
    }
}
