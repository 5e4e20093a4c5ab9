package io.raftkv.node.member;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Measures for how long each member's health has been unchanged. Every term starts from zero, because only the leader
 * observes the members. Not thread-safe.
 */
final class MemberStability {
    private final LongSupplier nanoClock;
    private final Map<String, Period> periods = new HashMap<>();

    private record Period(long term, MemberHealth health, long sinceNanos) {}

    MemberStability(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Records the member's health, and returns the milliseconds for which it has held. */
    long observe(long term, String member, MemberHealth health) {
        long now = nanoClock.getAsLong();
        Period period = periods.merge(
                member,
                new Period(term, health, now),
                (old, fresh) -> old.term() == term && old.health() == health ? old : fresh);
        return Duration.ofNanos(now - period.sinceNanos()).toMillis();
    }

    /** Restarts the stable members' periods. */
    void restartStable() {
        periods.values().removeIf(period -> period.health() == MemberHealth.STABLE);
    }

    void restart(String member) {
        periods.remove(member);
    }
}
