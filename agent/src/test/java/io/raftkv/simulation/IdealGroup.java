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
 * The members of one cluster and epoch, and the log between them as Raft promises it: a leader is elected by a majority
 * whose logs do not reach further, terms and votes are forced before they count, an entry is committed when a majority
 * has forced it in the leader's term. No message is lost or late, nobody is mistaken about who leads. What it does not
 * assume is that the disks remember: that is what is tested.
 */
final class IdealGroup {
    private final String name;
    private final Random random;
    private final Trace trace;
    private final CommittedStateOracle committedStateOracle;
    private final Map<Long, String> leaderOfTerm = new HashMap<>();
    private final Map<PeerAddress, IdealEngine> engines =
            new TreeMap<>(java.util.Comparator.comparing(PeerAddress::toString));
    /** Entries that the leader has not written yet; followers may have. */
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
            String name, long epoch, PeerAddress bootstrapNode, MemoryKeySpace beginning, Random random, Trace trace) {
        this.name = name;
        this.random = random;
        this.trace = trace;
        this.committedStateOracle = new CommittedStateOracle(epoch, beginning);
        this.members = new Membership(List.of(bootstrapNode), List.of());
    }

    String name() {
        return name;
    }

    CommittedStateOracle truth() {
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

    boolean changes() {
        return pending != null;
    }

    void say(String event) {
        trace.say(event);
    }

    void entered(IdealEngine engine) {
        engines.put(engine.self(), engine);
    }

    void left(IdealEngine engine) {
        engines.remove(engine.self(), engine);
        probed.remove(engine.self());
        if (leader == engine) {
            leader = null;
            unwritten.clear();
        }
    }

    /** All that the founder holds is committed: it is the only voter. */
    void foundedOn(IdealEngine bootstrapNode, long bootstrapIndex) {
        for (long index = committedStateOracle.committed() + 1; index <= bootstrapIndex; index++) {
            committedStateOracle.commit(bootstrapNode.log().read(index));
        }
    }

    List<IdealEngine> alive() {
        return engines.values().stream().filter(IdealEngine::isAlive).toList();
    }

    boolean votes(PeerAddress peer) {
        return members.voters().contains(peer)
                || pending != null && pending.voters().contains(peer);
    }

    /** Returns whether the leader sends entries to this address. */
    boolean replicatesTo(PeerAddress peer) {
        return counts(peer)
                || (pending != null
                        && (pending.voters().contains(peer)
                                || pending.nonvoters().contains(peer)));
    }

    boolean isMajority(Set<PeerAddress> who) {
        return isMajority(who, members) && (pending == null || isMajority(who, pending));
    }

    private static boolean isMajority(Set<PeerAddress> who, Membership of) {
        return new Quorum(of.voters().size())
                .isReachedBy(of.voters().stream().filter(who::contains).count());
    }

    boolean hasMajority() {
        Set<PeerAddress> who = new HashSet<>();
        alive().forEach(engine -> who.add(engine.self()));
        return isMajority(who);
    }

    boolean confirmsLeader() {
        return leader() != null && hasMajority();
    }

    /** Raft paper, sections 5.2 and 5.4.1. */
    void elect() {
        elect(voter -> true);
    }

    /** The leader steps down, and the target wins unless it or a majority has failed. */
    void transferTo(PeerAddress target) {
        settle();
        if (leader() != null) {
            leader.deposed();
            leader = null;
            elect(voter -> voter.self().equals(target));
            settle();
        }
    }

    private void elect(Predicate<IdealEngine> mayStand) {
        if (leader() != null) {
            return;
        }
        if (leader != null) {
            leader.deposed();
            leader = null;
        }
        unwritten.clear();
        List<IdealEngine> voters = alive().stream()
                .filter(engine -> votes(engine.self()) && !engine.isDiskStalled())
                .toList();
        List<IdealEngine> candidates = voters.stream().filter(mayStand).toList();
        if (candidates.isEmpty()) {
            return;
        }
        IdealEngine candidate = candidates.get(random.nextInt(candidates.size()));
        Set<PeerAddress> granting = new HashSet<>();
        long next = 0;
        List<IdealEngine> voting = new ArrayList<>();
        for (IdealEngine voter : voters) {
            next = Math.max(next, voter.machine().term() + 1);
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
            if (voter.machine().vote(next, candidate.self())) {
                granting.add(voter.self());
            }
        }
        if (isMajority(granting) && candidate.isAlive()) {
            lead(candidate, next);
        }
    }

    private static boolean isUpToDate(IdealEngine candidate, IdealEngine voter) {
        long candidatesTerm = candidate.log().wal().lastTerm();
        long votersTerm = voter.log().wal().lastTerm();
        return candidatesTerm > votersTerm
                || candidatesTerm == votersTerm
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
        trace.say(name + " leader " + elected.self() + " term " + term + " last "
                + elected.log().wal().lastIndex());
        long first = add(WalEntryType.NO_OP, 0, new byte[0]);
        elected.leads(first);
    }

    /** Raft paper, section 5.4: what was acknowledged is on the disk of whoever a majority elects. */
    private void requireAllCommitted(IdealEngine elected) {
        long last = elected.log().wal().lastIndex();
        if (last < committedStateOracle.committed()) {
            throw new Violation(name + ": " + elected.self() + " is elected with entries up to " + last
                    + ", committed are " + committedStateOracle.committed() + ": acknowledged writes are lost");
        }
        for (long index = elected.log().wal().firstIndex(); index <= committedStateOracle.committed(); index++) {
            if (!committedStateOracle.agrees(elected.log().read(index))) {
                throw new Violation(name + ": " + elected.self() + " is elected with another entry " + index
                        + " than was committed");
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

    /** The leader writes what it has sent already, perhaps. */
    void write() {
        IdealEngine writing = leader();
        if (writing != null && !unwritten.isEmpty()) {
            List<WalEntry> batch = List.copyOf(unwritten);
            if (writing.log().append(batch) && writing.isAlive()) {
                unwritten.clear();
            }
        }
    }

    private WalEntry leadersEntry(long index) {
        long written = leader.log().wal().lastIndex();
        return index <= written ? leader.log().read(index) : unwritten.get((int) (index - written - 1));
    }

    /** Raft paper, section 5.3, in one step. */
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
        // Raft paper, section 5.1: a term is forced before anything of it is accepted.
        if (follower.machine().term() < term && !follower.machine().enter(term)) {
            return;
        }
        var theirs = follower.log().wal();
        long first = leader.log().wal().firstIndex();
        long match = Math.min(theirs.lastIndex(), lastIndex());
        while (match >= theirs.firstIndex()
                && match >= first
                && theirs.termAt(match) != leadersEntry(match).term()) {
            match--;
        }
        boolean coveredBySnapshot = match < theirs.firstIndex() && match <= follower.appliedIndex();
        boolean provenCommitted =
                match == 0 || match >= first || theirs.termAt(match) == committedStateOracle.termAt(match);
        if (match < first - 1 || !(coveredBySnapshot || provenCommitted)) {
            leader.machine().sendSnapshot(follower);
            return;
        }
        if (match < theirs.lastIndex()) {
            requireUncommitted(follower, match);
            if (!follower.log().truncateSuffix(match) || !follower.isAlive()) {
                return;
            }
        }
        List<WalEntry> batch = new ArrayList<>();
        for (long index = match + 1; index <= lastIndex() && batch.size() < entriesMax; index++) {
            batch.add(leadersEntry(index));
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
            if (committedStateOracle.agrees(dropped) && committedStateOracle.termAt(kept + 1) != 0) {
                throw new Violation(name + ": " + follower.self() + " drops the committed entry " + (kept + 1));
            }
        }
    }

    /** An entry of the leader's term that a majority has forced is committed, and all before it. */
    void commit() {
        IdealEngine committing = leader();
        if (committing == null) {
            return;
        }
        matched.put(committing.self(), committing.log().wal().lastIndex());
        for (long index = lastIndex(); index > committedStateOracle.committed(); index--) {
            long candidate = index;
            Set<PeerAddress> forced = new HashSet<>();
            matched.forEach((peer, upTo) -> {
                if (upTo >= candidate) {
                    forced.add(peer);
                }
            });
            if (isMajority(forced) && leadersEntry(index).term() == term) {
                while (committedStateOracle.committed() < index) {
                    committedStateOracle.commit(leadersEntry(committedStateOracle.committed() + 1));
                }
                trace.say(name + " commits " + index);
            }
        }
        if (pending != null && pendingIndex <= committedStateOracle.committed()) {
            members = pending;
            pending = null;
            matched.keySet().removeIf(peer -> !counts(peer));
            trace.say(name + " members " + members);
        }
        committing.commitUpTo(committedStateOracle.committed());
    }

    /** Everything that can be committed and applied now is, unless power fails meanwhile. */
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

    boolean counts(PeerAddress peer) {
        return peers().contains(peer);
    }
}
