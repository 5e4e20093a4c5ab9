package io.raftkv.ctl.feature.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * What could be learnt from some sources, such as the nodes.
 *
 * @param gaps why a source told nothing, or not everything
 * @param failed whether one of those should have answered; one that was never set up, or is too old, has not failed
 * @param answered whether any source did
 */
record PartialResult<T>(List<T> found, List<String> gaps, boolean failed, boolean answered) {
    static <T> PartialResult<T> of(List<T> found) {
        return new PartialResult<>(found, List.of(), false, true);
    }

    static <T> PartialResult<T> absent(String reason) {
        return new PartialResult<>(List.of(), List.of(reason), false, false);
    }

    static <T> PartialResult<T> failure(String reason) {
        return new PartialResult<>(List.of(), List.of(reason), true, false);
    }

    /** Nodes that told nothing for the same reason share one gap. */
    static <T> PartialResult<T> ofNodes(SortedMap<String, PartialResult<T>> nodes) {
        Map<String, List<String>> nodesByReason = new LinkedHashMap<>();
        nodes.forEach((id, partialResult) -> partialResult.gaps.forEach(reason -> nodesByReason
                .computeIfAbsent(reason, first -> new ArrayList<>())
                .add(id)));
        return new PartialResult<>(
                nodes.values().stream()
                        .flatMap(partialResult -> partialResult.found.stream())
                        .toList(),
                nodesByReason.entrySet().stream()
                        .map(gap -> String.join(", ", gap.getValue()) + ": " + gap.getKey())
                        .toList(),
                nodes.values().stream().anyMatch(PartialResult::failed),
                nodes.values().stream().anyMatch(PartialResult::answered));
    }

    /** The same gaps, with what was made of the findings. */
    <R> PartialResult<R> withValues(List<R> values) {
        return new PartialResult<>(values, gaps, failed, answered);
    }

    /** Whether it is not even known that there is nothing. */
    boolean isBlind() {
        return !answered;
    }
}
