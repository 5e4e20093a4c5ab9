package io.raftkv.http.etcd;

import com.google.protobuf.MessageLite;
import io.raftkv.http.Exchange;
import io.raftkv.http.codec.EtcdError;
import io.raftkv.http.etcd.proto.Etcd;

/** Serves the RPCs of etcd's {@code Lock} and {@code Election} services that do not wait. Each is one transaction. */
record EtcdElectionEndpoints(EtcdKvEndpoints kv) {
    void unlock(Exchange exchange) {
        Etcd.UnlockRequest request = GrpcFraming.decode(exchange.body(), Etcd.UnlockRequest.getDefaultInstance());
        kv.transact(
                exchange,
                CandidateQueue.thenDelete(Etcd.TxnRequest.newBuilder(), request.getKey()),
                EtcdElectionEndpoints::headerOf);
    }

    void resign(Exchange exchange) {
        Etcd.LeaderKey leader = proclamation(exchange).getLeader();
        kv.transact(
                exchange,
                CandidateQueue.thenDelete(
                        CandidateQueue.ifCreatedAt(leader.getKey(), leader.getRev()), leader.getKey()),
                EtcdElectionEndpoints::headerOf);
    }

    void proclaim(Exchange exchange) {
        Etcd.ProclaimRequest request = proclamation(exchange);
        Etcd.LeaderKey leader = request.getLeader();
        Etcd.TxnRequest.Builder update = CandidateQueue.ifCreatedAt(leader.getKey(), leader.getRev());
        update.addSuccessBuilder()
                .getRequestPutBuilder()
                .setKey(leader.getKey())
                .setValue(request.getValue())
                .setLease(leader.getLease());
        kv.transact(exchange, update.build(), response -> {
            if (!response.getSucceeded()) {
                throw EtcdError.NOT_ELECTED.exception();
            }
            return headerOf(response);
        });
    }

    void leader(Exchange exchange) {
        Etcd.CampaignRequest request = GrpcFraming.decode(exchange.body(), Etcd.CampaignRequest.getDefaultInstance());
        kv.transact(exchange, new CandidateQueue(request.getName()).readWinner(0), response -> {
            Etcd.RangeResponse winner = response.getResponses(0).getResponseRange();
            if (winner.getKvsCount() == 0) {
                throw EtcdError.NOBODY_ELECTED.exception();
            }
            return Etcd.LeaderResponse.newBuilder()
                    .setHeader(response.getHeader())
                    .setKv(winner.getKvs(0));
        });
    }

    private static Etcd.ProclaimRequest proclamation(Exchange exchange) {
        Etcd.ProclaimRequest request = GrpcFraming.decode(exchange.body(), Etcd.ProclaimRequest.getDefaultInstance());
        if (!request.hasLeader()) {
            throw EtcdError.LEADER_KEY_MISSING.exception();
        }
        return request;
    }

    private static MessageLite.Builder headerOf(Etcd.TxnResponse.Builder response) {
        return Etcd.HeaderResponse.newBuilder().setHeader(response.getHeader());
    }
}
