package io.raftkv.http;

import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * The grants of a random token, and the access to {@link #KEYS} that the manual promises for them. The oracle enumerates
 * keys, whereas the server compares the bounds of ranges.
 */
record RandomGrants(List<Grant> grants) {
    /** In key order. No prefix contains {@code c}, so a range that leaves a prefix includes one of these keys outside it. */
    static final List<String> KEYS = List.of("a", "aa", "ab", "ac", "b", "ba", "bb", "bc", "c");

    private static final List<String> PREFIXES = List.of("", "a", "aa", "ab", "b", "ba", "bb");

    static RandomGrants draw(Random random) {
        return new RandomGrants(
                Stream.generate(() -> new Grant(random.nextBoolean() ? Role.READ : Role.WRITE, pick(random, PREFIXES)))
                        .limit(1 + random.nextInt(3))
                        .toList());
    }

    static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    static List<String> keysBelow(String prefix) {
        return KEYS.stream().filter(key -> key.startsWith(prefix)).toList();
    }

    /** Returns the token's {@code Authorization} header line. */
    String issue(FakeTokens tokens) {
        return tokens.issue(grants.toArray(Grant[]::new));
    }

    /** Returns whether a single grant gives this access to all of the keys. */
    boolean allow(Role access, List<String> keys) {
        return grants.stream()
                .filter(grant -> access == Role.READ || grant.role() == Role.WRITE)
                .anyMatch(grant -> keysBelow(grant.prefix()).containsAll(keys));
    }
}
