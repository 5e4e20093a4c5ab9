package io.raftkv.ctl.feature.doctor;

import static io.raftkv.ctl.base.remedy.ActionKind.FREE_SPACE;
import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.usage.ClientUsage;
import io.raftkv.api.usage.PrefixUsage;
import io.raftkv.api.usage.UsageResponse;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.HumanSize;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Adds the largest prefixes and the heaviest writers to a finding about a filling disk. */
final class DiskUsageEvidence {
    private static final Set<FindingCode> CODES =
            Set.of(FindingCode.DISK, FindingCode.DISK_RESERVE, FindingCode.DISK_FILLS);
    private static final int SHOWN_MAX = 3;
    /** The WAL and the snapshots hold further copies, so even a prefix that fills the disk has only a part of it. */
    private static final double SIGNIFICANT_SHARE = 0.1;

    private DiskUsageEvidence() {}

    static boolean appliesTo(DoctorFinding finding) {
        return finding.node() != null && CODES.contains(finding.kind());
    }

    /** @param usage by node; every node counts only the writes that its own clients have sent */
    static DoctorFinding addTo(DoctorFinding finding, double usedDiskBytes, Map<String, UsageResponse> usage) {
        List<PrefixUsage> prefixes =
                usage.containsKey(finding.node()) ? usage.get(finding.node()).prefixes() : List.of();
        DoctorFinding extended = prefixes.isEmpty() ? finding : withPrefixes(finding, prefixes, usedDiskBytes);
        Map<String, Long> writers = usage.values().stream()
                .flatMap(node -> node.writers().stream())
                .collect(Collectors.toMap(ClientUsage::describe, ClientUsage::amount, Long::sum));
        if (writers.isEmpty()) {
            return extended;
        }
        long millis = usage.values().stream()
                .mapToLong(UsageResponse::writersMs)
                .max()
                .orElseThrow();
        return extended.withEvidence("heaviest writers in the last "
                + HumanDuration.format(Duration.ofSeconds(millis / 1000)) + ": " + largest(writers));
    }

    private static DoctorFinding withPrefixes(DoctorFinding finding, List<PrefixUsage> prefixes, double usedDiskBytes) {
        DoctorFinding extended = finding.withEvidence("largest prefixes: "
                + largest(prefixes.stream().collect(Collectors.toMap(PrefixUsage::prefix, PrefixUsage::bytes))));
        PrefixUsage first = prefixes.get(0);
        if (first.bytes() < SIGNIFICANT_SHARE * usedDiskBytes) {
            return extended;
        }
        // A prefix that needed percent-encoding cannot be pasted as it is shown.
        String argument = first.prefix().matches("[\\w/][\\w./:-]*") ? first.prefix() : "PREFIX";
        return extended.withRemedy(FREE_SPACE
                .instruct("enlarge the disk")
                .or(command(
                        "or, if the keys are not needed, stop their writer and run: raftkvctl kv delete --prefix %s",
                        argument))
                .comment("shows the keys and asks for confirmation"));
    }

    private static String largest(Map<String, Long> bytes) {
        return bytes.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .limit(SHOWN_MAX)
                .map(each -> each.getKey() + " (" + HumanSize.format(each.getValue()) + ")")
                .collect(Collectors.joining(", "));
    }
}
