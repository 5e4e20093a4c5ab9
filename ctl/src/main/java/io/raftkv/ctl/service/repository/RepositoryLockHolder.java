package io.raftkv.ctl.service.repository;

import io.raftkv.api.Json;
import io.raftkv.ctl.base.host.ProcessIdentity;
import io.raftkv.ctl.base.output.HumanDuration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/**
 * Who is working on a repository, as written in a lock or in the mark of a backup being made.
 *
 * @param exclusive whether nobody else may work on it meanwhile
 * @param process pid, start and boot of the process
 * @param pidNamespace where that pid counts: a container on the same machine has pids of its own
 * @param schedule that this is a run of, by the name of its context; {@code null} for anything else
 * @param subject id of the backup being made, or {@code null}
 * @param parent of that backup, or {@code null}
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
     * Whether the two exclude each other. A machine never runs the same schedule twice at once, however long a run
     * takes.
     */
    boolean conflictsWith(RepositoryLockHolder other) {
        boolean sameRun = schedule != null && schedule.equals(other.schedule) && host.equals(other.host);
        return exclusive || other.exclusive || sameRun && !hasDifferentBootId(other);
    }

    /**
     * A process of another boot is gone, though its lock looks held until it expires; or it is on another machine.
     */
    private boolean hasDifferentBootId(RepositoryLockHolder other) {
        return process != null && other.process != null && !Objects.equals(process.bootId(), other.process.bootId());
    }

    byte[] encode() {
        return Json.bytes(this);
    }

    /** Empty while its owner is still writing it, or if it was cut off: then only its age counts. */
    static Optional<RepositoryLockHolder> decode(byte[] bytes) {
        try {
            return Optional.of(Json.mapper().readValue(bytes, RepositoryLockHolder.class));
        } catch (IOException | IllegalArgumentException halfWritten) {
            return Optional.empty();
        }
    }

    /** Whether the process is known to be gone; not known of another machine, another boot or another container. */
    boolean isKnownDead() throws IOException {
        boolean observable = process != null
                && process.bootId().equals(ProcessIdentity.ofThisProcess().bootId())
                && namespaceOfThisProcess().equals(pidNamespace);
        return observable && process.state().isEmpty();
    }

    private static String namespaceOfThisProcess() throws IOException {
        return Files.readSymbolicLink(PID_NAMESPACE).toString();
    }

    /** For people: {@code backup create by root on ops1, process 4711, for 3m}. */
    public String describe(Instant now) {
        return operation + " by " + user + " on " + host + ", process " + (process == null ? "?" : process.pid())
                + ", for "
                + HumanDuration.format(
                        Duration.between(Instant.ofEpochMilli(sinceMillis), now).abs());
    }
}
