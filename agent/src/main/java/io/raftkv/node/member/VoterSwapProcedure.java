package io.raftkv.node.member;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.cluster.PlacementRecords;
import io.raftkv.api.cluster.PlacementStep;
import io.raftkv.api.cluster.SwapCause;
import io.raftkv.api.cluster.VoterSwap;
import io.raftkv.command.Condition;
import io.raftkv.command.Mutation;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.MembershipWriter;
import io.raftkv.node.cluster.PlacementStore;
import io.raftkv.node.cluster.VersionedRecord;
import io.raftkv.raft.PeerAddress;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the steps of a swap that {@link PlacementPolicy} chooses. Each step can be repeated, so any leader can finish a
 * swap.
 *
 * <ol>
 *   <li>The leader writes the {@code swap} record.
 *   <li>If the voter works, the leader promotes the spare, and transfers leadership if it is that voter. A failed voter
 *       leaves first instead, because a fourth voter would raise the quorum while the failed one still counts.
 *   <li>The leader takes the voter out of the Raft configuration, without a tombstone. Until this step, the swap is
 *       canceled if the spare fails or a failed voter returns.
 *   <li>The leader exchanges both members' intents and the {@code spare/} record in one write.
 *   <li>{@link MembershipReconciler} promotes the spare if necessary, and adds the former voter as a nonvoter.
 *   <li>The leader marks the record as finished.
 * </ol>
 */
record VoterSwapProcedure(
        PlacementStore store,
        MembershipWriter changes,
        LeadershipTransferProcedure transfer,
        PlacementListener listener) {
    private static final Logger LOG = LoggerFactory.getLogger(VoterSwapProcedure.class);

    void begin(String voter, String spare, SwapCause cause) {
        store.directory().contents().requireReadable(PlacementRecords.FORMAT, cause.format());
        changes.write(
                List.of(), PlacementStore.put(PlacementRecords.SWAP, new VoterSwap(voter, spare, null, false, cause)));
        LOG.warn("voter swap started voter={} spare={} cause={}", voter, spare, cause);
    }

    /** The spare keeps its intent until the voter has left, so that {@link #cancel} can take the vote back. */
    void promoteSpare(VoterSwap swap) {
        LOG.info("voter swap is promoting the spare spare={}", swap.spare());
        changes.await("promoting " + swap.spare(), changes.engine().addVoter(address(swap.spare())));
    }

    void takeOutVoter(VoterSwap swap) {
        LOG.info("voter swap is taking out the voter voter={}", swap.voter());
        takeOut(swap.voter());
        exchangeIntents(member(swap.voter()), member(swap.spare()));
    }

    private void takeOut(String id) {
        if (changes.engine().loggedMembership().voters().contains(address(id))) {
            QuorumGuard.checkRemoval(id, transfer.probeVoters()).ifPresent(reason -> {
                throw new ApiException(ErrorCode.QUORUM_AT_RISK, reason);
            });
        }
        // The engine rejects this call during another change, so afterward no promotion of this node is under way.
        changes.await("taking out " + id, changes.engine().remove(address(id)));
    }

    /** {@link MembershipReconciler} then promotes the spare if necessary, and adds the former voter as a nonvoter. */
    private void exchangeIntents(VersionedRecord<MemberRecord> voter, VersionedRecord<MemberRecord> spare) {
        List<Mutation> mutations = new ArrayList<>(PlacementStore.moveSpareRecord(
                spare.value().nodeId(), voter.value().nodeId()));
        mutations.add(MemberRecordCache.put(voter.value().withIntent(MemberIntent.NONVOTER)));
        mutations.add(MemberRecordCache.put(spare.value().withIntent(MemberIntent.VOTER)));
        changes.write(List.of(unchanged(voter), unchanged(spare)), mutations.toArray(Mutation[]::new));
        LOG.info(
                "voter swap has exchanged the roles voter={} spare={}",
                voter.value().nodeId(),
                spare.value().nodeId());
    }

    void finish(VoterSwap swap) {
        VoterSwap finished = new VoterSwap(swap.voter(), swap.spare(), System.currentTimeMillis(), false, swap.cause());
        changes.write(List.of(), PlacementStore.put(PlacementRecords.SWAP, finished));
        LOG.warn("voter swap finished voter={} spare={}", swap.voter(), swap.spare());
        listener.voterSwapped(finished);
    }

    /** {@link MembershipReconciler} then gives each node the role of its intent. It never demotes a voter. */
    void cancel(VoterSwap swap, PlacementStep step) {
        VersionedRecord<MemberRecord> spare = member(swap.spare());
        if (swap.cause() != SwapCause.FAILURE && spare != null && spare.value().intent() == MemberIntent.NONVOTER) {
            takeOut(swap.spare());
        }
        changes.write(List.of(), PlacementStore.delete(PlacementRecords.SWAP));
        LOG.warn("voter swap canceled voter={} spare={} reason={}", swap.voter(), swap.spare(), step.reason());
        listener.swapCanceled(step);
    }

    private static Condition unchanged(VersionedRecord<MemberRecord> member) {
        return new Condition.RevisionIs(
                MemberRecordCache.memberKey(member.value().nodeId()), member.revision());
    }

    private VersionedRecord<MemberRecord> member(String id) {
        return store.directory().contents().members().get(id);
    }

    private PeerAddress address(String id) {
        return PeerAddress.parse(member(id).value().address());
    }
}
