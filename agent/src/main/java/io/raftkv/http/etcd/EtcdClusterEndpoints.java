package io.raftkv.http.etcd;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.access.TokenSecretFormat;
import io.raftkv.api.cluster.LeaderResponse;
import io.raftkv.api.cluster.NodeView;
import io.raftkv.auth.AuthException;
import io.raftkv.command.StateHeader;
import io.raftkv.http.Exchange;
import io.raftkv.http.codec.EtcdError;
import io.raftkv.http.etcd.proto.Etcd;
import io.raftkv.node.member.ClusterView;
import java.util.stream.Stream;

/** Serves the RPCs with which etcd clients log in, discover the members and check their health. */
record EtcdClusterEndpoints(EtcdBackend backend, EtcdResponses responses) {
    /** Clients select features by this version. */
    static final String ETCD_VERSION = "3.6.0";

    /** Accepts a token's name and secret as the user and password, and returns the secret as the credential. */
    void authenticate(Exchange exchange) {
        if (!backend.authenticator().enabled()) {
            throw EtcdError.AUTHENTICATION_DISABLED.exception();
        }
        Etcd.AuthenticateRequest request =
                GrpcFraming.decode(exchange.body(), Etcd.AuthenticateRequest.getDefaultInstance());
        if (!isSecretOf(exchange, request.getName(), request.getPassword())) {
            throw EtcdError.AUTHENTICATION_FAILED.exception();
        }
        EtcdResponses.respond(
                exchange,
                Etcd.AuthenticateResponse.newBuilder()
                        .setHeader(responses.currentHeader())
                        .setToken(request.getPassword().strip()));
    }

    private boolean isSecretOf(Exchange exchange, String name, String secret) {
        try {
            return TokenSecretFormat.hasTokenPrefix(secret)
                    && backend.authenticator()
                            .authenticate("Bearer " + secret)
                            .name()
                            .equals(name);
        } catch (AuthException invalid) {
            exchange.recordRejection(invalid);
            return false;
        }
    }

    void status(Exchange exchange) {
        StateHeader state = backend.revisions().header().get();
        LeaderResponse leader = backend.cluster().leader();
        long bytes = state.dataBytes()
                + backend.revisions().applied().get().orElseThrow().bytes();
        Etcd.StatusResponse.Builder response = Etcd.StatusResponse.newBuilder()
                .setHeader(responses.header(state.revision()))
                .setVersion(ETCD_VERSION)
                .setDbSize(bytes)
                .setDbSizeInUse(bytes)
                .setLeader(leader.leader().isEmpty() ? 0 : EtcdResponses.idOf(leader.leader()))
                .setRaftTerm(leader.term())
                .setRaftIndex(state.applied().index())
                .setRaftAppliedIndex(state.applied().index())
                .setIsLearner(leader.state().equals("Learner"));
        backend.node().health().problems().forEach(problem -> response.addErrors(problem.text()));
        EtcdResponses.respond(exchange, response);
    }

    void members(Exchange exchange) {
        Etcd.MemberListResponse.Builder response =
                Etcd.MemberListResponse.newBuilder().setHeader(responses.currentHeader());
        for (NodeView member : backend.cluster().nodes().nodes()) {
            response.addMembersBuilder()
                    .setID(EtcdResponses.idOf(member.id()))
                    .setName(member.id())
                    .addPeerURLs("raft://" + member.address())
                    .addAllClientURLs(Stream.ofNullable(member.etcd()).toList())
                    .setIsLearner(!member.suffrage().equals(ClusterView.VOTER));
        }
        EtcdResponses.respond(exchange, response);
    }

    void alarms(Exchange exchange) {
        if (GrpcFraming.decode(exchange.body(), Etcd.AlarmRequest.getDefaultInstance())
                        .getAction()
                != Etcd.AlarmRequest.Action.GET) {
            throw EtcdRequests.unimplemented("changing alarms, which end automatically");
        }
        Etcd.AlarmResponse.Builder response = Etcd.AlarmResponse.newBuilder().setHeader(responses.currentHeader());
        if (backend.node().health().problems().stream()
                .anyMatch(problem -> problem.code().equals(HealthProblem.NO_SPACE))) {
            response.addAlarmsBuilder()
                    .setMemberID(response.getHeader().getMemberId())
                    .setAlarm(Etcd.Alarm.Type.NOSPACE);
        }
        EtcdResponses.respond(exchange, response);
    }
}
