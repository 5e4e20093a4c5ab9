package io.raftkv.ctl.service.kit;

import io.raftkv.config.ConfigFile;
import io.raftkv.ctl.base.context.NodeEntry;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A node's inventory entry and files in a recovery kit. Absent values are {@code null}.
 *
 * @param configuration the content of {@code config.yaml}
 * @param environment the content of {@code raftkv.env}, which holds the JWT secret
 * @param files the TLS files and systemd drop-ins, by absolute path
 * @param certificateNames the names in {@code node.pem} if the kit's CA can reissue that file, which is then omitted;
 *     otherwise empty
 */
public record KitNode(
        String id,
        String http,
        String ssh,
        String service,
        String dataDir,
        boolean sudo,
        boolean requiresTokens,
        byte[] configuration,
        byte[] environment,
        Map<String, byte[]> files,
        List<String> certificateNames) {
    public NodeEntry entry() {
        return new NodeEntry(
                id,
                http,
                Optional.ofNullable(ssh),
                Optional.ofNullable(service),
                Optional.ofNullable(dataDir).map(Path::of),
                sudo);
    }

    public ConfigFile settings() {
        return ConfigFile.read(id + ": config.yaml", configuration);
    }
}
