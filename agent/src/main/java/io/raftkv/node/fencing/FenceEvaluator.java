package io.raftkv.node.fencing;

import io.raftkv.api.cluster.LoggedMembers;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.command.LogPosition;
import io.raftkv.node.bootstrap.FenceEvidence;
import io.raftkv.node.bootstrap.FenceReason;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.raft.PeerAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Adds, confirms and refutes the evidence against this node, one hello response at a time. Silence and lagging peers
 * refute nothing. See {@code agent/docs/fencing.md} for the rules. Not thread-safe.
 */
final class FenceEvaluator {
    private final NodeIdentity self;
    private final LocalMembership local;

    /** The newest member list that a peer has sent. It overrides this node's own until this node has applied as much. */
    private Optional<LoggedMembers> peerMembers = Optional.empty();

    FenceEvaluator(NodeIdentity self, LocalMembership local) {
        this.self = self;
        this.local = local;
    }

    /**
     * Returns the evidence after a response from this node's cluster.
     *
     * @param atRequest the evidence when the hello was sent. The response cannot confirm or refute later evidence,
     *     because it may have been delayed
     */
    List<FenceEvidence> evaluate(
            List<FenceEvidence> current,
            List<FenceEvidence> atRequest,
            String url,
            PeerHello response,
            Optional<PeerAddress> leader) {
        List<FenceEvidence> evidence = new ArrayList<>(current);
        if (response.epoch() > self.epoch()) {
            addHigherEpoch(evidence, atRequest, url, response);
        } else if (response.epoch() == self.epoch()) {
            Optional.ofNullable(response.members()).ifPresent(members -> adopt(members, evidence));
            evidence.removeIf(each -> !each.confirmed() && refutes(url, response, each, atRequest));
            // Read the index second, so that the log contains the join if the join is applied.
            new FencingPolicy(
                            self, leader, local.hasAppliedOwnJoin(), local.end().index())
                    .evaluate(response)
                    .ifPresent(reason -> addRecordedState(evidence, reason, url, response));
        }
        return evidence;
    }

    /** Returns the evidence without the reports of former members, unless another member now has the address. */
    List<FenceEvidence> withoutFormerMembers(List<FenceEvidence> evidence) {
        return evidence.stream()
                .flatMap(each -> each.fence() != null || !isFormerMember(each)
                        ? Stream.of(each)
                        : Stream.ofNullable(each.url())
                                .flatMap(url -> witnessAt(url, each.witness()).stream())
                                .filter(member -> !member.equals(each.witness()))
                                .map(each::attributedTo))
                .toList();
    }

    private boolean isFormerMember(FenceEvidence suspension) {
        boolean knownOnlyToPeer = peerMembers
                .filter(members -> members.idsByUrl().containsValue(suspension.witness())
                        && members.index() > local.appliedIndex())
                .isPresent();
        return !knownOnlyToPeer
                && (local.isKnownNonmember(suspension.witness())
                        || (suspension.url() != null
                                && witnessAt(suspension.url(), suspension.witness())
                                        .isEmpty()));
    }

    /** Another node at a member's address only suspends this node, so that the cluster can still remove that member. */
    private void addHigherEpoch(
            List<FenceEvidence> evidence, List<FenceEvidence> atRequest, String url, PeerHello response) {
        Optional<String> member = witnessAt(url, response.nodeId());
        if (member.isEmpty()) {
            return;
        }
        String witness = member.get();
        boolean supersedes = witness.equals(response.nodeId())
                && ("Leader".equals(response.state()) || response.leaderAddress() != null);
        Optional<FenceEvidence> before = epochEvidenceFrom(witness, url, evidence);
        boolean confirms = supersedes
                && epochEvidenceFrom(witness, url, atRequest)
                        .map(FenceEvidence::fence)
                        .isPresent();
        replace(
                evidence,
                before,
                new FenceEvidence(
                        supersedes
                                ? FenceReason.SUPERSEDED
                                : before.map(FenceEvidence::fence).orElse(null),
                        witness,
                        url,
                        Math.max(
                                response.epoch(),
                                before.map(FenceEvidence::epoch).orElse(0L)),
                        0,
                        confirms || before.filter(FenceEvidence::confirmed).isPresent()));
    }

    private void addRecordedState(List<FenceEvidence> evidence, FenceReason reason, String url, PeerHello response) {
        boolean conclusive = reason == FenceReason.OLD_COPY || Boolean.TRUE.equals(response.confirm());
        long index = response.appliedIndex();
        Optional<FenceEvidence> before =
                evidence.stream().filter(each -> each.fence() == reason).findFirst();
        boolean outdated = local.lastIndexAsMember() > index
                || before.filter(each -> each.index() >= index).isPresent();
        if (before.filter(FenceEvidence::confirmed).isEmpty() && (conclusive || !outdated)) {
            replace(
                    evidence,
                    before,
                    new FenceEvidence(reason, response.nodeId(), url, self.epoch(), index, conclusive));
        }
    }

    /** Revises even confirmed reports of a higher epoch if this node has missed the removal of their witness. */
    private void adopt(LoggedMembers members, List<FenceEvidence> evidence) {
        LogPosition end = new LogPosition(members.term(), members.index());
        if (end.compareTo(local.end()) > 0
                && peerMembers.stream().allMatch(old -> end.compareTo(new LogPosition(old.term(), old.index())) >= 0)) {
            peerMembers = Optional.of(members);
            Map<String, String> ids = members.idsByUrl();
            evidence.removeIf(each -> each.concernsEpoch() && each.url() != null && !ids.containsKey(each.url()));
            evidence.replaceAll(
                    each -> each.concernsEpoch() && each.url() != null ? each.attributedTo(ids.get(each.url())) : each);
        }
    }

    private Optional<String> witnessAt(String url, String responder) {
        return peerMembers
                .filter(members -> members.index() > local.appliedIndex())
                .map(members -> Optional.ofNullable(members.idsByUrl().get(url)))
                .orElseGet(() -> local.witnessAt(url, responder));
    }

    /** Evidence is compared by identity, because each repetition of a report creates a newer, equal object. */
    @SuppressWarnings("ReferenceEquality")
    private boolean refutes(String url, PeerHello response, FenceEvidence evidence, List<FenceEvidence> atRequest) {
        if (evidence.concernsEpoch()) {
            return evidence.witness().equals(response.nodeId())
                    && atRequest.stream().anyMatch(each -> each == evidence)
                    && witnessAt(url, response.nodeId()).isPresent();
        }
        return response.you() != null
                && FencingPolicy.lastIndexAsMember(self, response.you(), response.appliedIndex()) > evidence.index();
    }

    private static Optional<FenceEvidence> epochEvidenceFrom(String witness, String url, List<FenceEvidence> evidence) {
        return evidence.stream()
                .filter(each -> each.concernsEpoch() && witness.equals(each.witness()) && url.equals(each.url()))
                .findFirst();
    }

    private static void replace(List<FenceEvidence> evidence, Optional<FenceEvidence> before, FenceEvidence after) {
        before.ifPresentOrElse(old -> evidence.set(evidence.indexOf(old), after), () -> evidence.add(after));
    }
}
