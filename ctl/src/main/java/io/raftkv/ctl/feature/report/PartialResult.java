package io.raftkv.ctl.feature.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * Data collected from several sources, such as the nodes, some of which may have been unavailable.
 *
 * @param gaps the reasons for missing or incomplete data
 * @param failed whether a source that should have responded did not; an unconfigured source is not a
 *     failure
 * @param answered whether any source responded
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

    /** Merges per-node results. Nodes with the same reason for missing data share one gap. */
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

    /** Returns a result with the given values and the same gaps. */
    <R> PartialResult<R> withValues(List<R> values) {
        return new PartialResult<>(values, gaps, failed, answered);
    }

    /** Returns whether no source responded, in which case an empty result is inconclusive. */
    boolean isBlind() {
        return !answered;
    }
}
