package io.raftkv.linearizability;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Searches depth-first for an order of one component's operations that respects real-time order. The search never
 * visits a configuration twice. A configuration is the set of placed operations and the resulting state.
 *
 * <p>The search also skips a configuration that differs from a visited one only by having placed additional operations
 * with an unknown outcome, because the visited configuration allows all the same continuations.
 */
final class LinearizationSearch {
    /** The operations with an unknown outcome, followed by the completed operations in invocation order. */
    private final List<SearchStep> steps = new ArrayList<>();

    private final int unknownCount;
    private final int definiteCount;
    private final int[] initialState;
    private final long configurationsMax;

    private final BitSet placed = new BitSet();
    private final Deque<Position> path = new ArrayDeque<>();
    private final Map<Configuration, List<long[]>> visited = new HashMap<>();
    private long visitedCount;
    private int placedDefinite;
    private int[] longest = new int[0];
    private int longestDefinite = -1;

    /** A stack frame of the search, which represents one position in the current order. */
    private static final class Position {
        final int[] state;
        final long lastRevision;
        final int[] candidates;
        int next;
        int chosen = -1;

        Position(int[] state, long lastRevision, int[] candidates) {
            this.state = state;
            this.lastRevision = lastRevision;
            this.candidates = candidates;
        }
    }

    /** @param words the bit set of placed completed operations without its leading full words, followed by the state */
    private record Configuration(long[] words) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Configuration configuration && Arrays.equals(words, configuration.words);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(words);
        }
    }

    enum Result {
        FOUND,
        NONE,
        UNDECIDED
    }

    LinearizationSearch(Component component, long configurationsMax) {
        steps.addAll(component.unknown());
        steps.addAll(component.definite());
        unknownCount = component.unknown().size();
        definiteCount = component.definite().size();
        initialState = component.initialState();
        this.configurationsMax = configurationsMax;
    }

    Result run() {
        if (definiteCount == 0) {
            return Result.FOUND;
        }
        path.push(new Position(initialState, 0, candidates(initialState, 0)));
        while (!path.isEmpty()) {
            Position current = path.peek();
            backtrack(current);
            if (current.next == current.candidates.length) {
                recordIfLongest();
                path.pop();
                continue;
            }
            int index = current.candidates[current.next++];
            SearchStep step = steps.get(index);
            place(current, index);
            if (placedDefinite == definiteCount) {
                recordIfLongest();
                return Result.FOUND;
            }
            int[] state = step.after(current.state);
            if (markVisited(state)) {
                if (visitedCount > configurationsMax) {
                    recordIfLongest();
                    return Result.UNDECIDED;
                }
                long revision = Math.max(current.lastRevision, step.highest());
                path.push(new Position(state, revision, candidates(state, revision)));
            }
        }
        return Result.NONE;
    }

    long configurations() {
        return visitedCount;
    }

    /** Returns the longest valid order that the search found. */
    List<SearchStep> longest() {
        return Arrays.stream(longest).mapToObj(steps::get).toList();
    }

    private void place(Position current, int index) {
        current.chosen = index;
        placed.set(index);
        placedDefinite += index < unknownCount ? 0 : 1;
    }

    private void backtrack(Position current) {
        if (current.chosen >= 0) {
            placed.clear(current.chosen);
            placedDefinite -= current.chosen < unknownCount ? 0 : 1;
            current.chosen = -1;
        }
    }

    private void recordIfLongest() {
        if (placedDefinite > longestDefinite) {
            longestDefinite = placedDefinite;
            int[] order = path.stream()
                    .mapToInt(position -> position.chosen)
                    .filter(index -> index >= 0)
                    .toArray();
            for (int i = 0; i < order.length / 2; i++) {
                int swapped = order[i];
                order[i] = order[order.length - 1 - i];
                order[order.length - 1 - i] = swapped;
            }
            longest = order;
        }
    }

    /**
     * Returns the steps that may come next, because they are valid in this state and no unplaced operation returned
     * before they were invoked. A valid read-only step is returned as the only candidate, because placing it now cannot
     * rule out any later step.
     */
    private int[] candidates(int[] state, long lastRevision) {
        List<Integer> found = new ArrayList<>();
        long earliestReturn = Operation.NEVER;
        for (int i = placed.nextClearBit(unknownCount); i < steps.size(); i = placed.nextClearBit(i + 1)) {
            Operation operation = steps.get(i).operation();
            if (operation.invoked() > earliestReturn) {
                break;
            }
            earliestReturn = Math.min(earliestReturn, operation.returned());
            if (steps.get(i).mayTakeEffect(state, lastRevision)) {
                if (steps.get(i).changesNothing()) {
                    return new int[] {i};
                }
                found.add(i);
            }
        }
        found.sort(
                Comparator.comparingLong(index -> steps.get(index).operation().returned()));
        for (int i = placed.nextClearBit(0); i < unknownCount; i = placed.nextClearBit(i + 1)) {
            if (steps.get(i).operation().invoked() <= earliestReturn
                    && steps.get(i).mayTakeEffect(state, lastRevision)) {
                found.add(i);
            }
        }
        return found.stream().mapToInt(index -> index).toArray();
    }

    private boolean markVisited(int[] state) {
        int unknownWords = (unknownCount + Long.SIZE - 1) / Long.SIZE;
        long[] placedUnknown = Arrays.copyOf(placed.toLongArray(), unknownWords);
        if (unknownCount % Long.SIZE != 0) {
            placedUnknown[unknownWords - 1] &= (1L << unknownCount % Long.SIZE) - 1;
        }
        List<long[]> visitedSets = visited.computeIfAbsent(configuration(state), key -> new ArrayList<>(1));
        for (long[] before : visitedSets) {
            if (isSubset(before, placedUnknown)) {
                return false;
            }
        }
        visitedSets.removeIf(before -> isSubset(placedUnknown, before));
        visitedSets.add(placedUnknown);
        visitedCount++;
        return true;
    }

    private static boolean isSubset(long[] one, long[] other) {
        for (int i = 0; i < one.length; i++) {
            if ((one[i] & ~other[i]) != 0) {
                return false;
            }
        }
        return true;
    }

    private Configuration configuration(int[] state) {
        int firstIncompleteWord = placed.nextClearBit(unknownCount) / Long.SIZE;
        long[] bits = placed.toLongArray();
        int tail = Math.max(0, bits.length - firstIncompleteWord);
        long[] words = new long[1 + tail + state.length];
        words[0] = firstIncompleteWord;
        System.arraycopy(bits, bits.length - tail, words, 1, tail);
        if (firstIncompleteWord * Long.SIZE < unknownCount && tail > 0) {
            words[1] &= -1L << unknownCount % Long.SIZE;
        }
        for (int i = 0; i < state.length; i++) {
            words[words.length - state.length + i] = state[i];
        }
        return new Configuration(words);
    }
}
