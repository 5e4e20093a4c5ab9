package io.raftkv.ctl.feature.restore.epoch;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.HostFileSpec;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Refuses to continue or roll back a restore or recovery after another operation has changed the hosts. Each host must
 * be in the epoch for which the operation was planned, or in the epoch that the operation itself created.
 *
 * @param places the bootstrap node's destination, followed by the others
 */
public record HostStateCheck(Invocation invocation, String operation, List<RestoreDestination> places) {
    /** Marks the unpacked data as this operation's, because two restores of one backup are otherwise identical. */
    public void mark(Path unpacked) throws IOException {
        RemoteFile marker = marker(unpacked);
        marker.host()
                .copy(
                        InputStream::nullInputStream,
                        "the marker",
                        HostFileSpec.of(marker.path(), "644"),
                        Duration.ofMinutes(1));
    }

    public void deleteMarker() {
        marker(Path.of(places.get(0).data())).delete();
    }

    private RemoteFile marker(Path directory) {
        return new RemoteFile(
                invocation.hosts().host(entry(places.get(0))),
                directory.resolve("restoring-" + operation).toString());
    }

    private boolean isMarked() {
        return marker(Path.of(places.get(0).data())).bytesIfExists().isPresent();
    }

    /** Checks the hosts of an operation that bootstraps from a backup. */
    public void requireRestorable() throws IOException {
        requireUnchanged(first -> first.bootstraps() == 1 && isMarked());
    }

    /** Checks the hosts of an operation that bootstraps from a survivor's own data. */
    public void requireRecoverable() throws IOException {
        HostState before = places.get(0).found();
        requireUnchanged(first ->
                Objects.equals(first.instance(), before.instance()) && first.bootstraps() == before.bootstraps() + 1);
    }

    /** Checks that the bootstrap node has the restored data, without which it would start an empty cluster. */
    public void requireRestoredData() {
        RestoreDestination first = places.get(0);
        if (first.found() != null && !isMarked()) {
            throw mismatch(first, "no longer has the restored data in " + first.data());
        }
    }

    /** @param isOwnEpoch tests whether this operation created the bootstrap node's epoch */
    private void requireUnchanged(Predicate<HostState> isOwnEpoch) throws IOException {
        List<Optional<HostState>> states = Parallel.map(places, this::readIfReachable);
        for (int i = 0; i < places.size(); i++) {
            if (states.get(i).isEmpty()) {
                continue;
            }
            RestoreDestination place = places.get(i);
            HostState now = states.get(i).get();
            requireNoOtherGuard(place, now);
            if (now.epoch() == 0 || isPlanned(now.epoch())) {
                continue;
            }
            HostState first = states.get(0).orElseGet(() -> read(places.get(0)));
            if (now.epoch() != first.epoch() || !isOwnEpoch.test(first)) {
                throw mismatch(place, "is in epoch " + now.epoch() + ", which this operation did not create");
            }
            if (i > 0
                    && place.found().epoch() != 0
                    && !invocation
                            .cluster()
                            .node(entry(place))
                            .data(place.forOperation(operation))
                            .isSetAside()) {
                throw mismatch(place, "has joined epoch " + now.epoch() + " through another operation");
            }
        }
    }

    /** Returns true for every epoch if the journal is too old to have recorded the hosts' state. */
    private boolean isPlanned(long epoch) {
        return places.stream()
                .map(RestoreDestination::found)
                .anyMatch(found -> found == null || found.epoch() == epoch);
    }

    /** Accepts a guard that existed when the operation was planned, because that guard's operation was given up. */
    private void requireNoOtherGuard(RestoreDestination place, HostState now) {
        String earlier = place.found() == null ? null : place.found().guard();
        if (now.guard() != null
                && !now.guard().equals(operation)
                && !now.guard().equals(earlier)) {
            throw mismatch(place, "is waiting for operation " + now.guard());
        }
    }

    /** Skips an unreachable host, so that a rollback can restart the other nodes. That host's own steps fail. */
    private Optional<HostState> readIfReachable(RestoreDestination place) {
        try {
            return Optional.of(read(place));
        } catch (HostException e) {
            if (e.isUnreachable()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private HostState read(RestoreDestination place) {
        return HostState.read(invocation.hosts(), entry(place));
    }

    private NodeEntry entry(RestoreDestination place) {
        return invocation.node(place.node());
    }

    private CtlException mismatch(RestoreDestination place, String difference) {
        return CtlException.refused(
                "the hosts have changed since operation " + operation + " was planned: " + place.node() + " "
                        + difference,
                command("raftkvctl op abort --as-it-stands %s\nthen: raftkvctl doctor", operation));
    }
}
