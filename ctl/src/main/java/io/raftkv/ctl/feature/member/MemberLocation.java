package io.raftkv.ctl.feature.member;

import io.raftkv.ctl.base.context.NodeEntry;
import java.nio.file.Path;
import java.util.Optional;

/** A node's inventory entry, as stored in the operation journal. Absent values are {@code null}. */
record MemberLocation(String id, String http, String ssh, String service, String dataDir, boolean sudo) {
    static MemberLocation of(NodeEntry entry) {
        return new MemberLocation(
                entry.id(),
                entry.http(),
                entry.ssh().orElse(null),
                entry.service().orElse(null),
                entry.dataDir().map(Path::toString).orElse(null),
                entry.sudo());
    }

    NodeEntry entry() {
        return new NodeEntry(
                id,
                http,
                Optional.ofNullable(ssh),
                Optional.ofNullable(service),
                Optional.ofNullable(dataDir).map(Path::of),
                sudo);
    }
}
