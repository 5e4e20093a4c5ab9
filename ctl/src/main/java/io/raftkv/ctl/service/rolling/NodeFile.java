package io.raftkv.ctl.service.rolling;

import io.raftkv.ctl.base.cluster.ConnectedCluster;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.util.Sha256;

/**
 * A node's file, as recorded in the operation journal.
 *
 * @param sha256 the file's hash when the operation began
 */
public record NodeFile(String node, String path, String sha256) {
    public static NodeFile of(String node, RemoteFile file) {
        return new NodeFile(node, file.path(), Sha256.of(file.bytes()));
    }

    /**
     * Returns the configuration file that a node is running with.
     *
     * @param path the path that the node reports, or {@code null} if it has no file
     */
    public static NodeFile ofConfiguration(ConnectedCluster cluster, String node, String path) {
        if (path == null) {
            throw CtlException.refused(
                    node + " was started without a configuration file",
                    "its settings are on its command line, or in its environment");
        }
        return of(node, new RemoteFile(cluster.hosts().host(cluster.entry(node)), path));
    }
}
