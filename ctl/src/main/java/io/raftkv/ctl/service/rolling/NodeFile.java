package io.raftkv.ctl.service.rolling;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.Hosts;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.util.Sha256;
import java.util.function.Function;

/**
 * The file of one node, as a journal has it.
 *
 * @param sha256 of what it was when the operation began
 */
public record NodeFile(String node, String path, String sha256) {
    public static NodeFile of(String node, RemoteFile file) {
        return new NodeFile(node, file.path(), Sha256.of(file.bytes()));
    }

    /**
     * The configuration that a node runs with.
     *
     * @param path as the node tells it; {@code null} if it has none
     */
    public static NodeFile ofConfiguration(
            Hosts hosts, Function<String, NodeEntry> inventory, String node, String path) {
        if (path == null) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    node + " was started without a configuration file",
                    "its settings are on its command line, or in its environment");
        }
        return of(node, new RemoteFile(hosts.host(inventory.apply(node)), path));
    }
}
