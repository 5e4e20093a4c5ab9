package io.raftkv.ctl.feature.restore.epoch;

import io.raftkv.api.Json;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.host.RemoteFilePermissions;
import io.raftkv.ctl.cli.Invocation;
import java.nio.file.Path;

/** The bootstrap node's future data directory, to which a restore adds files from the running cluster. */
public record UnpackedDirectory(Invocation invocation, NodeGroup nodes, Path path) {
    /** Writes a file that only the directory's owner can read. */
    public void writeJson(String name, Object content) {
        Host host =
                invocation.hosts().host(invocation.node(nodes.bootstrapNode().id()));
        String owner = new RemoteFile(host, path.toString()).permissions().owner();
        new RemoteFile(host, path.resolve(name).toString())
                .write(Json.bytes(content), new RemoteFilePermissions("600", owner));
    }
}
