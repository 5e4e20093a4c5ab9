package io.raftkv.simulation;

import io.raftkv.api.Quorum;
import io.raftkv.raft.GroupConfiguration;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.PeerProgress;
import io.raftkv.statemachine.MemoryKeySpace;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntryType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * An idealized Raft group for one cluster and epoch. A candidate needs votes from a majority whose logs are no more up
 * to date than its own. Terms and votes count only after an fsync, and an entry from the leader's term is committed
 * once a majority has synced it. Messages are never lost or delayed, and all connected members agree on the leader.
 *
 * <p>The group does not assume that synced data survives a crash. The simulation tests that property.
 */
final class IdealGroup {
    private final String name;
    private final Random random;
    private final Trace trace;
    private final CommittedStateOracle committedStateOracle;
    private final Map<Long, String> leaderOfTerm = new HashMap<>();
    private final Map<PeerAddress, IdealEngine> engines =
            new TreeMap<>(java.util.Comparator.comparing(PeerAddress::toString));
    /** The entries that the leader has not written to its own log yet. Followers may already have written them. */
    private final List<WalEntry> unwritten = new ArrayList<>();

    private final Map<PeerAddress, Long> matched = new HashMap<>();

    /** The indexes that followers with a stalled disk have acknowledged from memory. These never commit an entry. */
    private final Map<PeerAddress, Long> probed = new HashMap<>();

    private Membership members;
    private Membership pending;
    private long pendingIndex;
    private IdealEngine leader;
    private long term;

    IdealGroup(
            String name,
            long epoch,
            PeerAddress bootstrapNode,
            MemoryKeySpace initialState,
            Random random,
            Trace trace) {
        this.name = name;
        this.random = random;
        this.trace = trace;
        this.committedStateOracle = new CommittedStateOracle(epoch, initialState);
        this.members = new Membership(List.of(bootstrapNode), List.of());
    }

    String name() {
        return name;
    }

    CommittedStateOracle oracle() {
        return committedStateOracle;
    }

    long commitIndex() {
        return committedStateOracle.committed();
    }

    long term() {
        return term;
    }

    IdealEngine leader() {
        return leader != null && leader.isAlive() ? leader : null;
    }

    Membership membership() {
        return members;
    }

    boolean hasPendingChange() {
        return pending != null;
    }

    void recordEvent(String event) {
        trace.recordEvent(event);
    }

    void connect(IdealEngine engine) {
        engines.put(engine.self(), engine);
    }

    void disconnect(IdealEngine engine) {
        engines.remove(engine.self(), engine);
        probed.remove(engine.self());
        if (leader == engine) {
            leader = null;
            unwritten.clear();
        }
    }

    /** Commits the bootstrap node's log up to the bootstrap index, because that node is the only voter. */
    void commitBootstrapEntries(IdealEngine bootstrapNode, long bootstrapIndex) {
        for (long index = committedStateOracle.committed() + 1; index <= bootstrapIndex; index++) {
            committedStateOracle.commit(bootstrapNode.log().read(index));
        }
    }

    List<IdealEngine> alive() {
        return engines.values().stream().filter(IdealEngine::isAlive).toList();
    }

    boolean isVoter(PeerAddress peer) {
        return members.voters().contains(peer)
                || pending != null && pending.voters().contains(peer);
    }

    /** Returns whether the leader sends entries to this address. */
    boolean replicatesTo(PeerAddress peer) {
        return isMember(peer)
                || (pending != null
                        && (pending.voters().contains(peer)
                                || pending.nonvoters().contains(peer)));
    }

    boolean isMajority(Set<PeerAddress> peers) {
        return isMajority(peers, members) && (pending == null || isMajority(peers, pending));
    }

    private static boolean isMajority(Set<PeerAddress> peers, Membership configuration) {
        return new Quorum(configuration.voters().size())
                .isReachedBy(
                        configuration.voters().stream().filter(peers::contains).count());
    }

    boolean hasMajority() {
        Set<PeerAddress> peers = new HashSet<>();
        alive().forEach(engine -> peers.add(engine.self()));
        return isMajority(peers);
    }

    boolean confirmsLeader() {
        return leader() != null && hasMajority();
    }

    /** Holds an election if there is no leader (Raft paper, sections 5.2 and 5.4.1). */
    void elect() {
        elect(voter -> true);
    }

    /** The leader steps down, and the target wins unless it or a majority has failed. */
    void transferTo(PeerAddress target) {
        settle();
        if (leader() != null) {
            leader.onLeadershipLost();
            leader = null;
            elect(voter -> voter.self().equals(target));
            settle();
        }
    }

    private void elect(Predicate<IdealEngine> mayCampaign) {
        if (leader() != null) {
            return;
        }
        if (leader != null) {
            leader.onLeadershipLost();
            leader = null;
        }
        unwritten.clear();
        List<IdealEngine> voters = alive().stream()
                .filter(engine -> isVoter(engine.self()) && !engine.isDiskStalled())
                .toList();
        List<IdealEngine> candidates = voters.stream().filter(mayCampaign).toList();
        if (candidates.isEmpty()) {
            return;
        }
        IdealEngine candidate = candidates.get(random.nextInt(candidates.size()));
        Set<PeerAddress> granting = new HashSet<>();
        long nextTerm = 0;
        List<IdealEngine> voting = new ArrayList<>();
        for (IdealEngine voter : voters) {
            nextTerm = Math.max(nextTerm, voter.machine().term() + 1);
            if (isUpToDate(candidate, voter)) {
                voting.add(voter);
                granting.add(voter.self());
            }
        }
        if (!isMajority(granting)) {
            return;
        }
        granting.clear();
        for (IdealEngine voter : voting) {
            if (voter.machine().vote(nextTerm, candidate.self())) {
                granting.add(voter.self());
            }
        }
        if (isMajority(granting) && candidate.isAlive()) {
            lead(candidate, nextTerm);
        }
    }

    private static boolean isUpToDate(IdealEngine candidate, IdealEngine voter) {
        long candidateTerm = candidate.log().wal().lastTerm();
        long voterTerm = voter.log().wal().lastTerm();
        return candidateTerm > voterTerm
                || candidateTerm == voterTerm
                        && candidate.log().wal().lastIndex()
                                >= voter.log().wal().lastIndex();
    }

    private void lead(IdealEngine elected, long newTerm) {
        String before = leaderOfTerm.putIfAbsent(newTerm, elected.self().toString());
        if (before != null) {
            throw new Violation(name + ": term " + newTerm + " has two leaders, " + before + " and " + elected.self());
        }
        requireAllCommitted(elected);
        term = newTerm;
        leader = elected;
        matched.clear();
        probed.clear();
        if (pending != null && elected.log().wal().lastIndex() < pendingIndex) {
            pending = null;
        }
        trace.recordEvent(name + " leader " + elected.self() + " term " + term + " last "
                + elected.log().wal().lastIndex());
        long first = add(WalEntryType.NO_OP, 0, new byte[0]);
        elected.becomeLeader(first);
    }

    /** Checks leader completeness: a new leader's log must contain every committed entry (Raft paper, section 5.4). */
    private void requireAllCommitted(IdealEngine elected) {
        long last = elected.log().wal().lastIndex();
        if (last < committedStateOracle.committed()) {
            throw new Violation(name + ": " + elected.self() + " is elected with entries up to " + last
                    + ", but the commit index is " + committedStateOracle.committed()
                    + ": acknowledged writes are lost");
        }
        for (long index = elected.log().wal().firstIndex(); index <= committedStateOracle.committed(); index++) {
            if (!committedStateOracle.matchesCommitted(elected.log().read(index))) {
                throw new Violation(name + ": " + elected.self() + " is elected although its entry " + index
                        + " differs from the committed entry");
            }
        }
    }

    long lastIndex() {
        return leader.log().wal().lastIndex() + unwritten.size();
    }

    long add(WalEntryType type, long stampMillis, byte[] payload) {
        long index = lastIndex() + 1;
        WalEntry entry = new WalEntry(term, index, type, stampMillis, payload);
        unwritten.add(entry);
        if (type == WalEntryType.CONFIGURATION) {
            pending = GroupConfiguration.decode(payload).membership();
            pendingIndex = index;
        }
        return index;
    }

    /** Appends the leader's unwritten entries to its own log. The entries may already have been replicated. */
    void write() {
        IdealEngine writing = leader();
        if (writing != null && !unwritten.isEmpty()) {
            List<WalEntry> batch = List.copyOf(unwritten);
            if (writing.log().append(batch) && writing.isAlive()) {
                unwritten.clear();
            }
        }
    }

    private WalEntry leaderEntry(long index) {
        long written = leader.log().wal().lastIndex();
        return index <= written ? leader.log().read(index) : unwritten.get((int) (index - written - 1));
    }

    /** Replicates entries to a follower in a single step (Raft paper, section 5.3). */
    void replicate(IdealEngine follower, int entriesMax) {
        if (leader() == null || follower == leader || !follower.isAlive() || !replicatesTo(follower.self())) {
            return;
        }
        follower.follow(leader);
        if (follower.isDiskStalled()) {
            probed.put(follower.self(), lastIndex());
            return;
        }
        probed.remove(follower.self());
        // A follower must fsync a new term before it accepts entries in that term (Raft paper, section 5.1).
        if (follower.machine().term() < term && !follower.machine().enterTerm(term)) {
            return;
        }
        var followerLog = follower.log().wal();
        long first = leader.log().wal().firstIndex();
        long match = Math.min(followerLog.lastIndex(), lastIndex());
        while (match >= followerLog.firstIndex()
                && match >= first
                && followerLog.termAt(match) != leaderEntry(match).term()) {
            match--;
        }
        boolean coveredBySnapshot = match < followerLog.firstIndex() && match <= follower.appliedIndex();
        boolean provenCommitted =
                match == 0 || match >= first || followerLog.termAt(match) == committedStateOracle.termAt(match);
        if (match < first - 1 || !(coveredBySnapshot || provenCommitted)) {
            leader.machine().sendSnapshot(follower);
            return;
        }
        if (match < followerLog.lastIndex()) {
            requireUncommitted(follower, match);
            if (!follower.log().truncateSuffix(match) || !follower.isAlive()) {
                return;
            }
        }
        List<WalEntry> batch = new ArrayList<>();
        for (long index = match + 1; index <= lastIndex() && batch.size() < entriesMax; index++) {
            batch.add(leaderEntry(index));
        }
        if (!batch.isEmpty() && !(follower.log().append(batch) && follower.isAlive())) {
            return;
        }
        matched.put(follower.self(), match + batch.size());
        follower.commitUpTo(Math.min(committedStateOracle.committed(), match + batch.size()));
    }

    private void requireUncommitted(IdealEngine follower, long kept) {
        if (kept < committedStateOracle.committed() && follower.log().wal().lastIndex() > kept) {
            WalEntry dropped = follower.log().read(kept + 1);
            if (committedStateOracle.matchesCommitted(dropped) && committedStateOracle.termAt(kept + 1) != 0) {
                throw new Violation(name + ": " + follower.self() + " drops the committed entry " + (kept + 1));
            }
        }
    }

    /** Commits the highest entry of the leader's term that a majority has synced, and all earlier entries. */
    void commit() {
        IdealEngine committing = leader();
        if (committing == null) {
            return;
        }
        matched.put(committing.self(), committing.log().wal().lastIndex());
        for (long index = lastIndex(); index > committedStateOracle.committed(); index--) {
            long candidate = index;
            Set<PeerAddress> synced = new HashSet<>();
            matched.forEach((peer, upTo) -> {
                if (upTo >= candidate) {
                    synced.add(peer);
                }
            });
            if (isMajority(synced) && leaderEntry(index).term() == term) {
                while (committedStateOracle.committed() < index) {
                    committedStateOracle.commit(leaderEntry(committedStateOracle.committed() + 1));
                }
                trace.recordEvent(name + " commits " + index);
            }
        }
        if (pending != null && pendingIndex <= committedStateOracle.committed()) {
            members = pending;
            pending = null;
            matched.keySet().removeIf(peer -> !isMember(peer));
            trace.recordEvent(name + " members " + members);
        }
        committing.commitUpTo(committedStateOracle.committed());
    }

    /** Replicates, commits and applies as many entries as possible, unless a power failure intervenes. */
    void settle() {
        for (int round = 0; round < 3 && leader() != null; round++) {
            write();
            alive().forEach(engine -> replicate(engine, Integer.MAX_VALUE));
            commit();
            alive().forEach(engine -> engine.commitUpTo(
                    Math.min(committedStateOracle.committed(), matched.getOrDefault(engine.self(), 0L))));
            alive().forEach(engine -> engine.apply(Integer.MAX_VALUE));
        }
    }

    Map<PeerAddress, PeerProgress> progress() {
        Map<PeerAddress, PeerProgress> progress = new HashMap<>();
        for (PeerAddress peer : peers()) {
            IdealEngine engine = engines.get(peer);
            boolean up = engine != null && engine.isAlive();
            if (!peer.equals(leader.self())) {
                long fsynced = matched.getOrDefault(peer, 0L);
                progress.put(peer, new PeerProgress(probed.getOrDefault(peer, fsynced), fsynced, up ? 0 : -1, false));
            }
        }
        return progress;
    }

    private List<PeerAddress> peers() {
        List<PeerAddress> peers = new ArrayList<>(members.voters());
        peers.addAll(members.nonvoters());
        return peers;
    }

    Membership with(PeerAddress peer, boolean voter) {
        Membership without = without(peer);
        List<PeerAddress> voters = new ArrayList<>(without.voters());
        List<PeerAddress> nonvoters = new ArrayList<>(without.nonvoters());
        (voter ? voters : nonvoters).add(peer);
        return new Membership(voters, nonvoters);
    }

    Membership without(PeerAddress peer) {
        return new Membership(
                members.voters().stream().filter(other -> !other.equals(peer)).toList(),
                members.nonvoters().stream()
                        .filter(other -> !other.equals(peer))
                        .toList());
    }

    boolean isMember(PeerAddress peer) {
        return peers().contains(peer);
    }
}
