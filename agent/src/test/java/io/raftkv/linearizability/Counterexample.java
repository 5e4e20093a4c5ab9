package io.raftkv.linearizability;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Describes a failed search: the end of the longest valid order, and the operations that cannot follow it. */
final class Counterexample {
    private static final int PLACED_SHOWN = 8;
    private static final int UNPLACED_SHOWN = 12;

    private final Component component;
    private final List<SearchStep> order;
    private final List<SearchStep> unplaced = new ArrayList<>();

    Counterexample(Component component, List<SearchStep> order) {
        this.component = component;
        this.order = order;
        Set<SearchStep> placed = Collections.newSetFromMap(new IdentityHashMap<>());
        placed.addAll(order);
        component.definite().stream().filter(step -> !placed.contains(step)).forEach(unplaced::add);
        component.unknown().stream().filter(step -> !placed.contains(step)).forEach(unplaced::add);
    }

    @Override
    public String toString() {
        List<SearchStep> shown = order.subList(Math.max(0, order.size() - PLACED_SHOWN), order.size());
        long origin = component.definite().get(0).operation().invoked();
        StringBuilder text = new StringBuilder("no order explains keys ").append(String.join(", ", component.keys()));
        long completed = order.stream().filter(step -> !step.isUnknown()).count();
        text.append("\nthe longest one holds ").append(completed).append(" of ");
        text.append(component.definite().size()).append(" answered operations (times in ms); it ends with\n");
        shown.forEach(step -> appendLine(text, step, origin));
        Map<String, String> state = component.describe(stateAtEnd());
        text.append("then the state is ").append(state).append(", and nothing of this can follow:\n");
        candidates().stream().limit(UNPLACED_SHOWN).forEach(step -> appendLine(text, step, origin));
        long unknown = unplaced.stream().filter(SearchStep::isUnknown).count();
        return text.append("operations of unknown outcome left: ")
                .append(unknown)
                .toString();
    }

    private int[] stateAtEnd() {
        int[] state = component.initialState();
        for (SearchStep step : order) {
            state = step.after(state);
        }
        return state;
    }

    /** Returns the unplaced operations that real-time order allows next. */
    private List<SearchStep> candidates() {
        long earliestReturn = unplaced.stream()
                .mapToLong(step -> step.operation().returned())
                .min()
                .orElse(Operation.NEVER);
        return unplaced.stream()
                .filter(step -> step.operation().invoked() <= earliestReturn)
                .sorted((one, other) -> Long.compare(
                        one.operation().invoked(), other.operation().invoked()))
                .toList();
    }

    private static void appendLine(StringBuilder text, SearchStep step, long origin) {
        text.append("  ").append(step.operation().describe(origin)).append('\n');
    }
}
