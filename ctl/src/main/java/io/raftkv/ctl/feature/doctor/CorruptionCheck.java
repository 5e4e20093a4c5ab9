package io.raftkv.ctl.feature.doctor;

import static io.raftkv.ctl.base.remedy.ActionKind.INSPECT;
import static io.raftkv.ctl.base.remedy.ActionKind.REPLACE;

import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.service.history.RecordedCorruption;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** Reports corrupt data that made an agent exit. The node repairs itself when it restarts, but its disk may be failing. */
final class CorruptionCheck {
    private static final Duration REPORT_WINDOW = Duration.ofDays(7);

    private CorruptionCheck() {}

    static Optional<DoctorFinding> of(NodeFacts node, NodeHistories histories) {
        return Stream.concat(histories.minutes().stream(), histories.hours().stream())
                .filter(history -> history.id().equals(node.id()))
                .flatMap(history -> RecordedCorruption.of(history).stream())
                .filter(corruption -> corruption.time().isAfter(histories.now().minus(REPORT_WINDOW)))
                .max(Comparator.comparing(RecordedCorruption::time))
                .map(latest -> DoctorFinding.warning(
                                FindingCode.DATA_CORRUPTION,
                                node.id(),
                                "the agent read corrupt data and exited: " + latest.reason(),
                                "the node rebuilds its data when it restarts, but its disk may be failing",
                                INSPECT.instruct("check the disk with dmesg and smartctl")
                                        .or("if it is failing: "
                                                + REPLACE.on(node.id()).text()))
                        .since(latest.time()));
    }
}
