package io.raftkv.http.etcd;

import io.raftkv.http.codec.GrpcCode;
import io.raftkv.http.codec.GrpcStatus;
import io.raftkv.http.codec.RoutePaths;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Names the command that takes the place of an RPC that RaftKV does not offer. */
final class UnsupportedRpcs {
    private static final List<Equivalent> EQUIVALENTS = List.of(
            new Equivalent("Maintenance/Snapshot", "maintenance/snapshot", "raftkvctl backup create"),
            new Equivalent(
                    "Maintenance/Defragment",
                    "maintenance/defragment",
                    "raftkvctl compact, which also erases the revision history"),
            new Equivalent("Maintenance/MoveLeader", "maintenance/transfer-leadership", "raftkvctl leader transfer"),
            new Equivalent("Cluster/", "cluster/", "raftkvctl join, promote or remove"),
            new Equivalent("Auth/", "auth/", "raftkvctl token"));

    private record Equivalent(String rpcPrefix, String gatewayPrefix, String command) {
        GrpcStatus error() {
            return new GrpcStatus(GrpcCode.UNIMPLEMENTED, "RaftKV does not offer this RPC; use " + command);
        }
    }

    private UnsupportedRpcs() {}

    /** Returns the error for a gRPC path that is not served. */
    static GrpcStatus forRpc(String path) {
        return first(EQUIVALENTS.stream().filter(each -> path.startsWith(RoutePaths.ETCD_PREFIX + each.rpcPrefix())))
                .orElse(new GrpcStatus(GrpcCode.UNIMPLEMENTED, "RaftKV does not offer this RPC; see etcd-api.md"));
    }

    /** Returns the error for a gateway path, without its version, that is not served. */
    static GrpcStatus forGateway(String path) {
        return first(EQUIVALENTS.stream().filter(each -> path.startsWith(each.gatewayPrefix())))
                .orElse(new GrpcStatus(GrpcCode.NOT_FOUND, "Not Found"));
    }

    private static Optional<GrpcStatus> first(Stream<Equivalent> matching) {
        return matching.findFirst().map(Equivalent::error);
    }
}
