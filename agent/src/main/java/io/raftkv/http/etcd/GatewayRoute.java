package io.raftkv.http.etcd;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.raftkv.http.RpcRequest;
import io.raftkv.http.codec.EtcdError;
import io.raftkv.http.etcd.proto.Etcd;
import java.util.Map;
import java.util.Optional;

/** The RPC behind a path of the JSON gateway, and the types of its messages. */
record GatewayRoute(EtcdRpc rpc, Message request, Descriptor response) {
    private static final Map<String, GatewayRoute> BY_PATH = Map.ofEntries(
            route(
                    "kv/range",
                    EtcdRpc.RANGE,
                    Etcd.RangeRequest.getDefaultInstance(),
                    Etcd.RangeResponse.getDescriptor()),
            route("kv/put", EtcdRpc.PUT, Etcd.PutRequest.getDefaultInstance(), Etcd.PutResponse.getDescriptor()),
            route(
                    "kv/deleterange",
                    EtcdRpc.DELETE_RANGE,
                    Etcd.DeleteRequest.getDefaultInstance(),
                    Etcd.DeleteResponse.getDescriptor()),
            route("kv/txn", EtcdRpc.TXN, Etcd.TxnRequest.getDefaultInstance(), Etcd.TxnResponse.getDescriptor()),
            route(
                    "kv/compaction",
                    EtcdRpc.COMPACT,
                    Etcd.CompactRequest.getDefaultInstance(),
                    Etcd.HeaderResponse.getDescriptor()),
            route("watch", EtcdRpc.WATCH, Etcd.WatchRequest.getDefaultInstance(), Etcd.WatchResponse.getDescriptor()),
            route(
                    "lease/grant",
                    EtcdRpc.LEASE_GRANT,
                    Etcd.LeaseGrantRequest.getDefaultInstance(),
                    Etcd.LeaseResponse.getDescriptor()),
            route(
                    "lease/revoke",
                    EtcdRpc.LEASE_REVOKE,
                    Etcd.LeaseId.getDefaultInstance(),
                    Etcd.HeaderResponse.getDescriptor()),
            route(
                    "lease/keepalive",
                    EtcdRpc.LEASE_KEEP_ALIVE,
                    Etcd.LeaseId.getDefaultInstance(),
                    Etcd.LeaseResponse.getDescriptor()),
            route(
                    "lease/timetolive",
                    EtcdRpc.LEASE_TIME_TO_LIVE,
                    Etcd.LeaseTimeToLiveRequest.getDefaultInstance(),
                    Etcd.LeaseResponse.getDescriptor()),
            route(
                    "lease/leases",
                    EtcdRpc.LEASE_LEASES,
                    Etcd.Empty.getDefaultInstance(),
                    Etcd.LeasesResponse.getDescriptor()),
            route(
                    "cluster/member/list",
                    EtcdRpc.MEMBER_LIST,
                    Etcd.Empty.getDefaultInstance(),
                    Etcd.MemberListResponse.getDescriptor()),
            route(
                    "maintenance/status",
                    EtcdRpc.STATUS,
                    Etcd.Empty.getDefaultInstance(),
                    Etcd.StatusResponse.getDescriptor()),
            route(
                    "maintenance/alarm",
                    EtcdRpc.ALARM,
                    Etcd.AlarmRequest.getDefaultInstance(),
                    Etcd.AlarmResponse.getDescriptor()),
            route(
                    "auth/authenticate",
                    EtcdRpc.AUTHENTICATE,
                    Etcd.AuthenticateRequest.getDefaultInstance(),
                    Etcd.AuthenticateResponse.getDescriptor()),
            route(
                    "lock/lock",
                    EtcdRpc.LOCK,
                    Etcd.CampaignRequest.getDefaultInstance(),
                    Etcd.LockResponse.getDescriptor()),
            route(
                    "lock/unlock",
                    EtcdRpc.UNLOCK,
                    Etcd.UnlockRequest.getDefaultInstance(),
                    Etcd.HeaderResponse.getDescriptor()),
            route(
                    "election/campaign",
                    EtcdRpc.CAMPAIGN,
                    Etcd.CampaignRequest.getDefaultInstance(),
                    Etcd.CampaignResponse.getDescriptor()),
            route(
                    "election/proclaim",
                    EtcdRpc.PROCLAIM,
                    Etcd.ProclaimRequest.getDefaultInstance(),
                    Etcd.HeaderResponse.getDescriptor()),
            route(
                    "election/leader",
                    EtcdRpc.LEADER,
                    Etcd.CampaignRequest.getDefaultInstance(),
                    Etcd.LeaderResponse.getDescriptor()),
            route(
                    "election/observe",
                    EtcdRpc.OBSERVE,
                    Etcd.CampaignRequest.getDefaultInstance(),
                    Etcd.LeaderResponse.getDescriptor()),
            route(
                    "election/resign",
                    EtcdRpc.RESIGN,
                    Etcd.ProclaimRequest.getDefaultInstance(),
                    Etcd.HeaderResponse.getDescriptor()));

    private static Map.Entry<String, GatewayRoute> route(
            String path, EtcdRpc rpc, Message request, Descriptor response) {
        return Map.entry(path, new GatewayRoute(rpc, request, response));
    }

    /** @param path the part after the version. Older clients call the lease service under {@code kv/} */
    static Optional<GatewayRoute> of(String path) {
        return Optional.ofNullable(BY_PATH.get(path.startsWith("kv/lease/") ? path.substring("kv/".length()) : path));
    }

    /** Returns whether the RPC can have several responses, each of which the gateway wraps in an object. */
    boolean streamsResponses() {
        return waitsForChanges() || rpc == EtcdRpc.LEASE_KEEP_ALIVE;
    }

    boolean waitsForChanges() {
        return rpc == EtcdRpc.WATCH || rpc == EtcdRpc.OBSERVE;
    }

    /** @throws io.raftkv.api.ApiException unless the JSON is a valid request */
    byte[] toFrame(byte[] json) {
        byte[] frame = GrpcFraming.encode(JsonMessageParser.parse(json, request));
        if (frame.length > RpcRequest.FRAME_BYTES_MAX) {
            throw EtcdError.REQUEST_TOO_LARGE.exception();
        }
        return frame;
    }
}
