package io.raftkv.ctl.feature.restore.run;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.NodeFileAccess;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.feature.restore.epoch.RestoreDestination;
import io.raftkv.ctl.feature.restore.point.RestoreCost;
import io.raftkv.datadir.FileView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks that there is disk space for the restored data alongside any current data. */
public final class RestoreSpaceCheck {
    private static final long OVERHEAD_BYTES = 16L << 20;

    private RestoreSpaceCheck() {}

    /**
     * Checks all destinations for a plan, so that the operator learns of every shortage at once.
     *
     * @throws CtlException {@link ExitCode#NO_ROOM} if any destination has too little space
     */
    public static void requireOnAll(
            Invocation invocation, RestoreParameters restore, String operation, RestoreCost cost) throws IOException {
        List<String> shortages = new ArrayList<>();
        for (RestoreDestination place : restore.places()) {
            Path directory = place.forOperation(operation).workDirectory();
            if (place.node() == null) {
                shortage(Host.THIS_MACHINE, NodeFileAccess.LOCAL.view(), directory, cost.unpackBytes())
                        .ifPresent(shortages::add);
                if (!shortages.isEmpty()) {
                    requireWritableMount(directory);
                }
            } else {
                FileView files = invocation
                        .cluster()
                        .node(invocation.node(place.node()))
                        .files()
                        .view();
                long bytes = place.equals(restore.places().get(0)) ? cost.bootstrapBytes() : cost.contentBytes();
                shortage(place.node(), files, directory, bytes).ifPresent(shortages::add);
            }
        }
        if (!shortages.isEmpty()) {
            throw refusal(String.join("; ", shortages) + "; nothing was changed");
        }
    }

    /** Checks one node again, because an operation may be resumed much later. */
    static void require(String node, FileView files, Path directory, long bytes) throws IOException {
        Optional<String> shortage = shortage(node, files, directory, bytes);
        if (shortage.isPresent()) {
            throw refusal(shortage.get());
        }
    }

    /** A read-only file system is reported before a shortage, because no space can be freed on it. */
    private static void requireWritableMount(Path directory) throws IOException {
        if (Files.exists(directory) && Files.getFileStore(directory).isReadOnly()) {
            throw new CtlException(
                    ExitCode.NOT_WRITABLE,
                    directory + " is on a read-only file system; nothing was changed",
                    "mount the file system read-write, or choose another --data-dir");
        }
    }

    private static Optional<String> shortage(String node, FileView files, Path directory, long bytes)
            throws IOException {
        long usable = files.usableBytes(directory);
        long needed = bytes + OVERHEAD_BYTES;
        return usable >= needed
                ? Optional.empty()
                : Optional.of(node + ": " + HumanSize.format(usable) + " are free for " + directory + ", but "
                        + HumanSize.format(needed) + " are needed");
    }

    private static CtlException refusal(String shortages) {
        return new CtlException(
                ExitCode.NO_ROOM,
                shortages,
                "enlarge the file system, or move other files off it, such as any *.backup.* directories from earlier restores");
    }
}
