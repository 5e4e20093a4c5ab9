package io.raftkv.ctl.feature.restore.run;

import io.raftkv.backup.BackupKey;
import io.raftkv.backup.DecryptingInputStream;
import io.raftkv.backup.RestorePoint;
import io.raftkv.backup.RestorePointSearch;
import io.raftkv.backup.VerifiedBackup;
import io.raftkv.ctl.base.host.CopySource;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.HostCommand;
import io.raftkv.ctl.base.host.HostFileSpec;
import io.raftkv.ctl.base.host.HostFileView;
import io.raftkv.ctl.base.host.OfflineAgentRunner;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.feature.restore.point.RestoreCost;
import io.raftkv.disk.LocalDisk;
import java.io.FilterInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * Copies archives to a node's host and unpacks them there with the agent binary. Encrypted archives are decrypted while
 * they are copied, so the key never leaves this machine. The copies are in the staging directory and are always removed
 * with it.
 *
 * @param verified the archives' contents, if they have already been verified
 * @param key the key for encrypted archives
 */
record HostUnpacker(Host host, OfflineAgentRunner agent, Optional<RestorePoint> verified, Optional<BackupKey> key)
        implements Unpacker {
    private static final String COPIES = "archives";

    @Override
    public void unpack(RestoreParameters parameters, Path directory, ProgressListener listener) throws IOException {
        // Verify first, to avoid the slow transfer of a corrupt archive.
        RestorePoint point =
                parameters.requireSamePoint(verified.isPresent() ? verified.get() : read(parameters, listener));
        Path copies = directory.resolveSibling(COPIES);
        List<Path> archives =
                point.archives().stream().map(VerifiedBackup::archive).toList();
        RestoreCost cost = RestoreCost.of(point);
        RestoreSpaceCheck.require(host.node(), new HostFileView(host), directory.getParent(), cost.bootstrapBytes());
        host.require(host.privileged("mkdir", "-m", "0700", "--", copies.toString()));
        List<String> command = new ArrayList<>(List.of(
                "unpack",
                "-o",
                "json",
                "--to-start-on",
                "--to-index",
                Long.toString(point.last().index())));
        parameters.newCluster().ifPresent(id -> command.addAll(List.of("--new-cluster-id", id.toString())));
        command.add("--");
        long[] doneBytes = {0};
        long totalBytes = 2 * cost.archiveBytes(); // read once for hashing and once for sending
        for (int i = 0; i < archives.size(); i++) {
            Path copy = copies.resolve((i + 1) + ".tar.gz");
            copy(archives.get(i), copy, count -> {
                doneBytes[0] += count;
                listener.bytes(Math.min(doneBytes[0], totalBytes), totalBytes);
            });
            command.add(copy.toString());
        }
        command.add(directory.toString());
        listener.note("unpacking on " + host.node());
        // The command must exit with this process, or it could keep writing to a directory that is rolled back or
        // unpacked again.
        agent.exitWithParent().run(command, line -> {});
        host.require(host.privileged("rm", "-r", "--", copies.toString()).withTimeout(HostCommand.NO_LIMIT));
    }

    private RestorePoint read(RestoreParameters parameters, ProgressListener listener) throws IOException {
        return new RestorePointSearch(new LocalDisk(), key)
                .find(parameters.archives(), parameters.target(), listener::bytes);
    }

    private void copy(Path archive, Path destination, IntConsumer progress) throws IOException {
        CopySource source = () -> new FilterInputStream(DecryptingInputStream.openPlaintext(archive, key)) {
            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                int count = super.read(target, offset, length);
                progress.accept(Math.max(0, count));
                return count;
            }
        };
        host.copy(source, archive.toString(), HostFileSpec.of(destination.toString(), "0600"), HostCommand.NO_LIMIT);
    }
}
