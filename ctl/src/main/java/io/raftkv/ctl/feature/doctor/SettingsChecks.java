package io.raftkv.ctl.feature.doctor;

import static io.raftkv.ctl.base.remedy.ActionKind.INSPECT;
import static io.raftkv.ctl.base.remedy.ActionKind.MANUAL;
import static io.raftkv.ctl.base.remedy.ActionKind.ROLLING;
import static io.raftkv.util.ShellCommand.command;

import io.raftkv.config.ConfigFile;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.ctl.service.config.ComparedSettingValue;
import io.raftkv.ctl.service.config.ConfigComparison;
import io.raftkv.ctl.service.config.EtcdSettings;
import io.raftkv.ctl.service.config.SettingDifference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Compares the members' active settings, and reports unsafe values. */
final class SettingsChecks {
    static final Remedy ALIGN_SECRETS = MANUAL.instruct(
            "complete the secret rotation if one is in progress; otherwise, restore the original secret on the nodes where it has changed, and restart those one at a time: raftkvctl runbook show secret");

    private static final String COMPACTION = "wal.compaction_enabled";

    /** Settings that are machine-specific or are reported separately. */
    private static final Set<String> MAY_DIFFER = Set.of("limits.memory", COMPACTION);

    /** The settings that an access migration changes temporarily, with their values before and after the migration. */
    private static final Map<String, String> SECURED_SETTINGS =
            Map.of("tls.plain", "refused", "raft.tls.plain", "refused", "auth.anonymous", "none");

    private SettingsChecks() {}

    /** Returns whether all nodes have a CA file, and only its location differs. */
    private static boolean isCaLocation(SettingDifference difference) {
        return (difference.key().endsWith("tls.ca") || difference.key().equals(EtcdSettings.CLIENT_CA))
                && difference.values().values().stream()
                        .noneMatch(value -> text(value).isEmpty());
    }

    static List<DoctorFinding> of(List<NodeFacts> nodes) {
        List<DoctorFinding> findings = new ArrayList<>();
        ConfigComparison table = new ConfigComparison();
        List<String> compactionDisabled = new ArrayList<>();
        for (NodeFacts node : nodes) {
            node.config().ifPresent(config -> {
                table.addNode(node.id(), config);
                if (config.settings().stream()
                        .anyMatch(setting -> setting.key().equals(COMPACTION) && "false".equals(setting.value()))) {
                    compactionDisabled.add(node.id());
                }
            });
        }
        if (!compactionDisabled.isEmpty()) {
            findings.add(DoctorFinding.warning(
                    FindingCode.COMPACTION_OFF,
                    null,
                    COMPACTION + " is false on " + String.join(", ", compactionDisabled),
                    "without compaction, the WAL will fill the disk",
                    ROLLING.run(command("raftkvctl config apply --set %s=true", COMPACTION)
                            + nodeOption(compactionDisabled))));
        }
        checkSecondSecret(nodes).ifPresent(findings::add);
        List<SettingDifference> differences = table.differences().stream()
                .filter(difference -> !difference.perNode() && !MAY_DIFFER.contains(difference.key()))
                .filter(difference -> !isCaLocation(difference))
                .filter(difference -> !difference.values().containsValue(null)) // an older agent does not know the key
                .toList();
        if (!differences.isEmpty()) {
            findings.add(DoctorFinding.warning(
                    FindingCode.SETTINGS_DIFFER,
                    null,
                    "the nodes differ in "
                            + differences.stream().map(SettingDifference::key).collect(Collectors.joining(", ")),
                    "the cluster behaves differently depending on which node is the leader",
                    alignmentRemedy(differences)));
        }
        return findings;
    }

    /** Reports a rotation that has paused between its rolling restarts, when the nodes' settings agree. */
    private static Optional<DoctorFinding> checkSecondSecret(List<NodeFacts> nodes) {
        boolean paused = !nodes.isEmpty()
                && nodes.stream()
                        .allMatch(node -> node.config()
                                .flatMap(config -> config.value("auth.jwt_secret_also"))
                                .filter(value -> !value.isEmpty())
                                .isPresent());
        return paused
                ? Optional.of(DoctorFinding.warning(
                        FindingCode.ROTATION_UNFINISHED,
                        null,
                        "the nodes accept two JWT secrets",
                        "the old secret stays valid until the rotation is finished",
                        ROLLING.run("raftkvctl access rotate --finish")
                                .labeled("once no client needs the old secret")
                                .or("or finish the manual rotation")))
                : Optional.empty();
    }

    private static Remedy alignmentRemedy(List<SettingDifference> differences) {
        // Secrets differ during a rotation, and must never appear on a command line.
        if (differences.stream()
                .anyMatch(difference -> difference.key().matches("auth\\.(jwt_secret|cluster_token)(_also)?"))) {
            return ALIGN_SECRETS;
        }
        return INSPECT.run("raftkvctl config diff")
                .then(ROLLING.run("raftkvctl config apply"
                                + differences.stream()
                                        .map(SettingsChecks::editOption)
                                        .collect(Collectors.joining())
                                + nodeOption(differences.stream()
                                        .flatMap(difference -> outlierNodes(difference).stream())
                                        .distinct()
                                        .toList()))
                        .labeled("for example"));
    }

    private static String editOption(SettingDifference difference) {
        String value = mostCommonValue(difference);
        return value.isEmpty()
                ? command(" --unset %s", difference.key())
                : command(" --set %s=%s", difference.key(), ConfigFile.isSecret(difference.key()) ? "VALUE" : value);
    }

    /** Returns a {@code --node} option if only one node needs the change, so that the others are not restarted. */
    private static String nodeOption(List<String> nodes) {
        return nodes.size() == 1 ? command(" --node %s", nodes.get(0)) : "";
    }

    /** Returns the most common value, where "" means unset. */
    private static String mostCommonValue(SettingDifference difference) {
        Map<String, Long> counts = new TreeMap<>();
        difference.values().values().forEach(value -> counts.merge(text(value), 1L, Long::sum));
        return Collections.max(counts.entrySet(), Map.Entry.comparingByValue()).getKey();
    }

    private static List<String> outlierNodes(SettingDifference difference) {
        return difference.values().entrySet().stream()
                .filter(each -> !text(each.getValue()).equals(mostCommonValue(difference)))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static String text(ComparedSettingValue value) {
        return value == null || value.value() == null ? "" : value.value();
    }

    /** Reports an unfinished access migration, which blocks other cluster changes from this machine. */
    static Optional<DoctorFinding> checkPartlySecured(List<NodeFacts> nodes) {
        Set<String> ids = new TreeSet<>();
        Set<String> settings = new TreeSet<>();
        for (NodeFacts node : nodes) {
            SECURED_SETTINGS.forEach((key, securedValue) -> node.config()
                    .flatMap(config -> config.value(key))
                    .filter(value -> !value.equalsIgnoreCase(securedValue))
                    .ifPresent(value -> {
                        ids.add(node.id());
                        settings.add(key + ": " + value);
                    }));
        }
        return ids.isEmpty()
                ? Optional.empty()
                : Optional.of(DoctorFinding.warning(
                        FindingCode.HALF_CLOSED,
                        null,
                        "the cluster is only partly secured: " + String.join(", ", settings) + " on "
                                + String.join(", ", ids),
                        "the cluster still accepts plaintext or unauthenticated requests",
                        ROLLING.run("raftkvctl access enable").comment("or, to revert: raftkvctl access disable")));
    }
}
