package io.raftkv.simulation;

import io.raftkv.api.cluster.PeerHello;
import io.raftkv.node.bootstrap.StoredIdentity;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.raft.PeerAddress;
import io.raftkv.simulation.Release15Rule.Reaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks the two fencing guarantees for one data directory in one epoch. The oracle knows what really happened to the
 * directory, which the node can only infer.
 *
 * <ul>
 *   <li><b>No harm:</b> a current member with intact data is never fenced permanently, and serves once the faults end,
 *       unless a higher epoch has had a leader at a current member's address.
 *   <li><b>No escape:</b> a stale, removed or superseded node stops on every response on which 1.5.0 stopped, except a
 *       response from a nonmember's address. The node stays stopped, even after a restart or a rollback to 1.5.0.
 * </ul>
 */
final class FencingOracle {
    private final Machine machine;
    private final World world;
    private final List<Obligation> obligations = new ArrayList<>();

    /** The obligations from the current step. A power failure may prevent the node from persisting them. */
    private final List<Obligation> unsynced = new ArrayList<>();

    private StoredIdentity identity;
    private boolean stale;
    private boolean mayBeFenced;

    /**
     * A response after which the node must stay stopped. {@code witnessJoin} is the index of the latest join at the
     * responder's URL.
     */
    private record Obligation(Reaction reason, HelloExchange cause, boolean stopsEngine, Optional<Long> witnessJoin) {
        @Override
        public String toString() {
            return reason + " according to " + cause.url() + " in epoch "
                    + cause.response().epoch();
        }
    }

    FencingOracle(Machine machine, World world) {
        this.machine = machine;
        this.world = world;
    }

    /** Records that an operator has replaced the contents of the data directory. */
    void onDirectoryReplaced(boolean withStaleCopy) {
        obligations.clear();
        unsynced.clear();
        identity = null;
        stale = withStaleCopy;
        mayBeFenced = false;
    }

    void onStart(StoredIdentity started) {
        if (identity != null && identity.epoch() != started.epoch()) {
            for (Obligation obligation : obligations) {
                if (obligation.reason() == Reaction.STALE
                        || obligation.cause().response().epoch() >= started.epoch()) {
                    throw new Violation(machine.id() + " opens epoch " + started.epoch() + " but is " + obligation);
                }
            }
            onDirectoryReplaced(stale);
        }
        identity = started;
    }

    boolean isStale() {
        return stale;
    }

    /** Returns whether the no-harm guarantee covers this directory as a member of the group. */
    boolean isEntitledToServeIn(IdealGroup group) {
        return !stale
                && !mayBeFenced
                && group().equals(Optional.of(group))
                && group.oracle().membership().isCurrent(identity.instanceId());
    }

    boolean isIn(IdealGroup group) {
        return group().equals(Optional.of(group));
    }

    /** Evaluates a response against the facts at the time of its creation, because no node can know later facts. */
    void onResponseCreated(HelloExchange exchange) {
        membershipFor(exchange).ifPresent(membership -> {
            PeerHello response = exchange.response();
            boolean hasLeader = "Leader".equals(response.state()) || response.leaderAddress() != null;
            boolean fromMember = membership.mayBeMemberAt(exchange.url(), response.nodeId());
            boolean fromJoinAddr = membership.joinIndexAt(exchange.url()).isEmpty() && !knowsOtherMembers(membership);
            mayBeFenced |= !membership.isCurrent(identity.instanceId())
                    || (response.epoch() > identity.epoch() && hasLeader && (fromMember || fromJoinAddr));
        });
    }

    /** Must be called just before the node handles the response. */
    void onResponseDelivered(HelloExchange exchange) {
        membershipFor(exchange).ifPresent(membership -> {
            PeerHello response = exchange.response();
            if (response.epoch() == identity.epoch()) {
                obligations.removeIf(each -> isRetractedBy(each, exchange));
                unsynced.removeIf(each -> isRetractedBy(each, exchange));
            }
            Reaction reaction = Release15Rule.reaction(
                    exchange.request(), machine.knownLeader(), machine.lastIndex(), machine.hasAppliedJoin(), response);
            if (reaction != Reaction.NONE) {
                world.recordEvent(
                        machine.id() + " hears " + reaction + " from " + response.nodeId() + " at " + exchange.url());
            }
            Optional<MemberRecord> witness = knownMemberAt(exchange.url(), membership);
            boolean justified = switch (reaction) {
                case NONE -> false;
                case STALE -> stale;
                case REMOVED -> membership.wasRemovedBy(identity.instanceId(), response.appliedIndex());
                case SUSPENDED, SUPERSEDED -> witness.isPresent();
            };
            if (justified) {
                // The cluster needs the suspended nodes' votes to remove a member whose address another node has taken.
                boolean onlySuspends = reaction == Reaction.SUSPENDED
                        || (reaction == Reaction.SUPERSEDED
                                && !witness.orElseThrow().nodeId().equals(response.nodeId()));
                unsynced.add(new Obligation(reaction, exchange, !onlySuspends, membership.joinIndexAt(exchange.url())));
            }
        });
    }

    /** A sole member, and a joining node without records, can only trust the configured and inherited addresses. */
    private boolean knowsOtherMembers(MembershipOracle membership) {
        return knownMemberAt(machine.url(), membership).isPresent()
                && membership.members().stream()
                                .filter(member ->
                                        knownMemberAt(member.http(), membership).isPresent())
                                .count()
                        > 1;
    }

    /** A node that lacks the join at an address may know that address only as a removed member's. */
    private Optional<MemberRecord> knownMemberAt(String url, MembershipOracle membership) {
        return memberAt(url, membership)
                .filter(member -> machine.holdsCommitted(
                        group().orElseThrow(), membership.joinIndexAt(url).orElseThrow()));
    }

    /** A member that has left the Raft configuration counts as removed, even before its record is deleted. */
    private Optional<MemberRecord> memberAt(String url, MembershipOracle membership) {
        return membership
                .memberAt(url)
                .filter(member -> member.intent() != MemberIntent.LEAVING
                        || group().orElseThrow().isMember(PeerAddress.parse(member.address())));
    }

    private static boolean isRetractedBy(Obligation obligation, HelloExchange exchange) {
        return obligation.cause().response().epoch() > exchange.response().epoch()
                && obligation.cause().url().equals(exchange.url())
                && obligation.cause().sequence() < exchange.sequence();
    }

    void onProcessEnded() {
        if (!machine.isPowerCut()) {
            obligations.addAll(unsynced);
        }
        unsynced.clear();
    }

    /** Must be called after each step of the simulation. */
    void check() {
        obligations.addAll(unsynced);
        unsynced.clear();
        group().ifPresent(group ->
                obligations.removeIf(each -> isObsolete(each, group.oracle().membership())));
        for (Obligation obligation : obligations) {
            if (machine.isUp()
                    && (machine.node().gate().faultRejection().isEmpty()
                            || (obligation.stopsEngine() && machine.hasRunningEngine()))) {
                throw new Violation("escape: " + machine.id() + " has not stopped, but is " + obligation);
            }
        }
        if (identity != null && machine.hasUsedDisk()) {
            StoredIdentity stored = machine.storedIdentity();
            obligations.forEach(obligation -> requireStoppedAfterRollback(obligation, stored));
            stored.allEvidence().stream()
                    .filter(evidence -> evidence.confirmed() && !evidence.concernsEpoch())
                    .forEach(evidence -> onPermanentFence("it has stored " + evidence));
        }
    }

    private void requireStoppedAfterRollback(Obligation obligation, StoredIdentity stored) {
        if (stored.epoch() == identity.epoch()
                && stored.fence() == null
                && (obligation.stopsEngine() || stored.ahead().isEmpty())) {
            throw new Violation("escape: " + machine.id() + " would run with 1.5.0, but is " + obligation);
        }
    }

    private boolean isObsolete(Obligation obligation, MembershipOracle membership) {
        return switch (obligation.reason()) {
            case NONE, STALE -> false;
            case REMOVED -> !membership.wasRemovedBy(identity.instanceId(), Long.MAX_VALUE - 1);
            // One step can remove a member and add another at the same URL.
            case SUSPENDED, SUPERSEDED ->
                memberAt(obligation.cause().url(), membership).isEmpty()
                        || !membership.joinIndexAt(obligation.cause().url()).equals(obligation.witnessJoin());
        };
    }

    /** Must be called when the node has refused to start, or has stored a permanent fence. */
    void onPermanentFence(String reason) {
        if (group().filter(this::isEntitledToServeIn).isPresent()) {
            throw new Violation("harm: " + machine.id() + " is a member with intact data, but " + reason);
        }
    }

    private Optional<MembershipOracle> membershipFor(HelloExchange exchange) {
        return group().filter(group -> exchange.request().epoch() == identity.epoch()
                        && exchange.request().instanceId().equals(identity.instanceId())
                        && exchange.request()
                                .clusterId()
                                .equals(exchange.response().clusterId()))
                .map(group -> group.oracle().membership());
    }

    private Optional<IdealGroup> group() {
        return Optional.ofNullable(identity).flatMap(world::groupOf);
    }
}
