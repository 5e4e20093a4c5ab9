package io.raftkv.ctl.feature.report;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A CLI command that completed successfully.
 *
 * @param name one of {@link #KNOWN}, without arguments
 * @param ours whether it targeted this cluster
 */
record CompletedCommand(Instant time, String name, boolean ours) {
    static final List<String> CHANGES = List.of(
            "config apply",
            "access enable",
            "access disable",
            "auth enable",
            "auth disable",
            "access close",
            "access open",
            "restore run",
            "recover quorum",
            "recover cluster");
    static final List<String> RECOVERIES = List.of("restore run", "recover quorum", "recover cluster");
    static final List<String> BENCHMARKS = List.of("bench run", "bench compare");
    static final Set<String> KNOWN =
            Stream.of(CHANGES, RECOVERIES, BENCHMARKS).flatMap(List::stream).collect(Collectors.toUnmodifiableSet());
}
