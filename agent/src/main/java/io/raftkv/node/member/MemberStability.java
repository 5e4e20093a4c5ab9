package io.raftkv.node.member;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Measures for how long each member has been in a set, such as the failed members. Every term starts from zero, because
 * only the leader observes the members. Not thread-safe.
 */
final class MemberStability {
    private final LongSupplier nanoClock;
    private final Map<String, Long> sinceNanos = new HashMap<>();
    private long term;

    MemberStability(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    void observe(long currentTerm, Set<String> members) {
        sinceNanos.keySet().retainAll(currentTerm == term ? members : Set.of());
        term = currentTerm;
        members.forEach(member -> sinceNanos.putIfAbsent(member, nanoClock.getAsLong()));
    }

    /** Returns zero for a member that is not in the set. */
    long millisOf(String member) {
        Long since = sinceNanos.get(member);
        return since == null
                ? 0
                : Duration.ofNanos(nanoClock.getAsLong() - since).toMillis();
    }
}
