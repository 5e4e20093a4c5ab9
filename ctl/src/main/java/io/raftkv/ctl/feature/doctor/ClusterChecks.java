package io.raftkv.ctl.feature.doctor;

import io.raftkv.api.Json;
import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.ctl.base.client.TlsHandshakeException;
import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ClusterVerdict;
import io.raftkv.ctl.base.cluster.HostRecordClient;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.RemoteStorageException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.LiveHistory;
import io.raftkv.ctl.cli.OperationRunner;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.service.config.ComparedSettingValue;
import io.raftkv.ctl.service.config.ConfigComparison;
import io.raftkv.ctl.service.config.EtcdSettings;
import io.raftkv.ctl.service.config.SettingDifference;
import io.raftkv.ctl.service.repository.BranchTree;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.schedule.ScheduleCoverage;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Runs the checks that compare nodes with each other or use cluster information from the operator's machine. */
final class ClusterChecks {
    private static final Duration BACKUP_AGE_MAX = Duration.ofHours(26);
    private static final Duration DRILL_AGE_MAX = Duration.ofDays(35);
    private static final Duration TOKEN_EXPIRY_WARNING = Duration.ofDays(14);
    private static final int LEADER_CHANGES_MAX = 3;
    private static final String COMPACTION = "wal.compaction_enabled";
    private static final String DEFAULT_RUNBOOK = "health";

    /** Maps the finding codes of {@code raftkvctl status} to runbooks. */
    private static final Map<String, String> RUNBOOKS = Map.ofEntries(
            Map.entry("NO_LEADER", "RaftNoLeader"),
            Map.entry("AWAITING_QUORUM", "RaftNoLeader"),
            Map.entry("NODE_DOWN", "ServiceDown"),
            Map.entry("NO_VOTE", "RaftQuorumAtRisk"),
            Map.entry("DISK_STALLED", "DiskStalled"),
            Map.entry("LAG", "FollowerLag"),
            Map.entry("DISK", "DataDiskFillsIn4Hours"),
            Map.entry("DISK_RESERVE", "DataDiskFillsIn4Hours"),
            Map.entry("MIXED_CLUSTERS", "RaftSplitBrain"),
            Map.entry("EVEN_VOTERS", "join"),
            Map.entry("NO_MEMBER", "join"),
            Map.entry("MEMBERSHIP_CHANGE", "join"),
            Map.entry("MIXED_VERSIONS", "upgrade"),
            Map.entry("NODE_DRAINED", "restart"),
            Map.entry("ALL_DRAINED", "restart"));
    /** Settings that are machine-specific or are reported separately. */
    private static final Set<String> MAY_DIFFER = Set.of("limits.memory", COMPACTION);

    /** Findings for which shell access allows a more specific remedy than {@code raftkvctl status} gives. */
    private static final Set<String> CODES_WITH_HOST_REMEDY = Set.of("DISK", "DISK_RESERVE", "NO_VOTE");

    /** The settings that an access migration changes temporarily, with their values before and after the migration. */
    private static final Map<String, String> SECURED_SETTINGS =
            Map.of("tls.plain", "refused", "raft.tls.plain", "refused", "auth.anonymous", "none");

    private ClusterChecks() {}

    static List<DoctorFinding> of(Invocation invocation, ClusterFacts facts) {
        List<DoctorFinding> findings = new ArrayList<>();
        facts.status().findings().stream()
                .filter(finding -> isInScope(finding.node(), facts))
                .map(finding -> doctorFinding(invocation, finding, facts))
                .forEach(findings::add);
        DivergenceCheck.of(facts.status()).stream()
                .filter(doctorFinding -> isInScope(doctorFinding.node(), facts))
                .forEach(findings::add);
        findings.addAll(checkElections(facts.nodes()));
        checkRedundancy(invocation, facts.status()).ifPresent(findings::add);
        StandbyNonvoterCheck.of(facts.status())
                .filter(finding -> isInScope(finding.node(), facts))
                .ifPresent(findings::add);
        findings.addAll(settings(facts.nodes()));
        checkPartlySecured(facts.nodes()).ifPresent(findings::add);
        findings.addAll(HostChecks.checkClocks(facts.nodes()));
        token(invocation).ifPresent(findings::add);
        findings.addAll(checkOperations(invocation));
        findings.addAll(checkBackups(invocation, facts.status()));
        if (facts.status().hasLeader()) {
            findings.addAll(BackupFailureCheck.of(invocation.client()));
        }
        return findings;
    }

    /** @param id the ID of the node that a finding concerns, or {@code null} for the whole cluster */
    private static boolean isInScope(String id, ClusterFacts facts) {
        return id == null || facts.nodes().stream().anyMatch(node -> node.id().equals(id));
    }

    private static DoctorFinding doctorFinding(Invocation invocation, ClusterFinding finding, ClusterFacts facts) {
        boolean down = finding.code().equals("NODE_DOWN");
        if (down
                && TlsHandshakeException.isServerCertificateExpired(
                        facts.status().require(finding.node()).refusal())) {
            return expired(
                    finding.node(), invocation.context().node(finding.node()).isPresent());
        }
        if (down && isHung(finding.node(), facts)) {
            return hung(finding);
        }
        boolean starting = down && isStarting(finding.node(), facts);
        DoctorFinding doctorFinding = DoctorFinding.of(
                finding.severity(),
                finding.code(),
                finding.node(),
                starting ? "not responding yet: the service is starting" : finding.evidence(),
                null,
                Optional.ofNullable(finding.remedy())
                        .filter(remedy -> !starting && !CODES_WITH_HOST_REMEDY.contains(finding.code()))
                        .orElseGet(() -> remedy(finding, facts)),
                RUNBOOKS.getOrDefault(finding.code(), DEFAULT_RUNBOOK));
        return finding.code().equals("NODE_DRAINED")
                ? doctorFinding.withFix(
                        "undrain " + finding.node(),
                        () -> invocation
                                .clusterProbe()
                                .collect()
                                .node(finding.node())
                                .ifPresent(node ->
                                        invocation.client().at(node.http()).undrain()))
                : doctorFinding;
    }

    /**
     * Reports an expired certificate. The agent is running, but neither members nor raftkvctl can connect to check
     * whether a restart is safe.
     */
    private static DoctorFinding expired(String node, boolean listed) {
        return DoctorFinding.failure(
                "CERTIFICATE",
                node,
                "the certificate has expired",
                "clients and members cannot connect to this node",
                "install a renewed certificate; if you use the built-in CA: raftkvctl tls renew"
                        + (listed ? " " + node : ""),
                "CertificateExpiresSoon");
    }

    /** Returns whether the node is hung while no other node responds, so that a restart cannot be verified as safe. */
    private static boolean isHung(String node, ClusterFacts facts) {
        return facts.status().verdict() == ClusterVerdict.UNREACHABLE
                && facts.status().node(node).filter(NodeStatus::isHung).isPresent()
                && !isStarting(node, facts);
    }

    private static DoctorFinding hung(ClusterFinding finding) {
        return DoctorFinding.failure(
                finding.code(),
                finding.node(),
                finding.evidence(),
                "no node responds: the hosts may be overloaded, or the network path to them may be slow",
                "raftkvctl status --timeout 1m; if the node is hung: raftkvctl node stop " + finding.node()
                        + " --accept-outage; then: raftkvctl node start " + finding.node(),
                "RaftNoLeader");
    }

    private static boolean isStarting(String node, ClusterFacts facts) {
        return facts.nodes().stream().anyMatch(each -> each.id().equals(node) && each.isStarting());
    }

    /** Returns a remedy for findings for which {@code raftkvctl status} shows only the evidence. */
    private static String remedy(ClusterFinding finding, ClusterFacts facts) {
        return switch (finding.code()) {
            case "NODE_DOWN" -> "raftkvctl wait --for=healthy --timeout 15m";
            case "LAG" -> "raftkvctl wait --for=caught-up --timeout 30m";
            case "MEMBERSHIP_CHANGE" -> "raftkvctl wait --for=healthy --timeout 30m";
            case "MIXED_VERSIONS" -> "raftkvctl upgrade run --package FILE";
            case "NO_VOTE" -> finding.remedy() == null ? null : connectivityTestCommand(finding, facts);
            case "DISK", "DISK_RESERVE" ->
                facts.node(finding.node()).orElseThrow().diskSpaceRemedy();
            default -> null;
        };
    }

    /** Returns a command that tests the network path from the leader to the node. */
    private static String connectivityTestCommand(ClusterFinding finding, ClusterFacts facts) {
        ClusterStatus status = facts.status();
        String address = status.node(finding.node()).orElseThrow().address();
        String attempt = "timeout 5 bash -c ': </dev/tcp/" + address.replaceFirst(":(\\d+)$", "/$1")
                + "' && echo reached || echo not reached";
        return facts.nodes().stream()
                .filter(node -> node.id().equals(status.leader()))
                .flatMap(node -> node.host().stream())
                .findFirst()
                .map(leader -> leader.byHand().apply(attempt)
                        + "   # tests whether the leader can reach this node's Raft port")
                .orElse(finding.remedy());
    }

    /**
     * Checks for frequent leader changes, which each node counts separately. Skipped if a host is overloaded, because
     * overload delays the leader and causes elections.
     */
    private static List<DoctorFinding> checkElections(List<NodeFacts> nodes) {
        long changes = nodes.stream()
                .flatMap(node -> node.metrics().stream())
                .mapToLong(metrics -> Math.round(metrics.sum("raftkv_raft_recent_leader_changes")))
                .max()
                .orElse(0);
        boolean overloaded = nodes.stream()
                .flatMap(node -> node.host().stream())
                .anyMatch(host -> host.overload("load15").isPresent());
        return changes <= LEADER_CHANGES_MAX || overloaded
                ? List.of()
                : List.of(DoctorFinding.warning(
                        "ELECTIONS",
                        null,
                        "the leader has changed " + changes + " times within 15 minutes",
                        "writes pause during each leader change",
                        "raftkvctl node logs --since 15m   # the 'leadership lost' lines show the cause",
                        "FrequentLeaderChanges"));
    }

    /** Reports a single voter that remains from a larger cluster. Two voters are reported as {@code EVEN_VOTERS}. */
    private static Optional<DoctorFinding> checkRedundancy(Invocation invocation, ClusterStatus status) {
        if (status.voters() != 1 || !status.hasLeader() || status.epoch() == null) {
            return Optional.empty();
        }
        List<String> lost = new HostRecordClient(invocation.agentOf(status.require(status.leader())))
                .removals().entrySet().stream()
                        .filter(removal ->
                                status.epoch().equals(removal.getValue().value().lostInEpoch()))
                        .map(Map.Entry::getKey)
                        .toList();
        return lost.isEmpty()
                ? Optional.empty()
                : Optional.of(DoctorFinding.warning(
                        "NO_REDUNDANCY",
                        null,
                        status.leader() + " is the only voter after the loss of " + String.join(", ", lost),
                        "if this node fails, the cluster is unavailable and writes since the last backup may be lost",
                        "raftkvctl join ID HOST --install   # repeat until there are three voters",
                        "join"));
    }

    /** Returns whether all nodes have a CA file, and only its location differs. */
    private static boolean isCaLocation(SettingDifference difference) {
        return (difference.key().endsWith("tls.ca") || difference.key().equals(EtcdSettings.CLIENT_CA))
                && difference.values().values().stream()
                        .noneMatch(value -> text(value).isEmpty());
    }

    private static List<DoctorFinding> settings(List<NodeFacts> nodes) {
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
                    "COMPACTION_OFF",
                    null,
                    COMPACTION + " is false on " + String.join(", ", compactionDisabled),
                    "without compaction, the WAL will fill the disk",
                    "raftkvctl config apply --set " + COMPACTION + "=true" + nodeOption(compactionDisabled),
                    "HighWALSegmentCount"));
        }
        List<SettingDifference> differences = table.differences().stream()
                .filter(difference -> !difference.perNode() && !MAY_DIFFER.contains(difference.key()))
                .filter(difference -> !isCaLocation(difference))
                .filter(difference -> !difference.values().containsValue(null)) // an older agent does not know the key
                .toList();
        if (!differences.isEmpty()) {
            findings.add(DoctorFinding.warning(
                    "SETTINGS_DIFFER",
                    null,
                    "the nodes differ in "
                            + differences.stream().map(SettingDifference::key).collect(Collectors.joining(", ")),
                    "the cluster behaves differently depending on which node is the leader",
                    alignmentRemedy(differences),
                    "config-apply"));
        }
        return findings;
    }

    private static String alignmentRemedy(List<SettingDifference> differences) {
        // Secrets differ during a rotation, and must never appear on a command line.
        if (differences.stream()
                .anyMatch(difference -> difference.key().matches("auth\\.(jwt_secret|cluster_token)(_also)?"))) {
            return "complete the secret rotation if one is in progress, or else rotate the secrets: raftkvctl runbook show secret";
        }
        return "raftkvctl config diff; then, for example: raftkvctl config apply"
                + differences.stream()
                        .map(difference -> " --set " + difference.key() + "="
                                + (isShellSafe(mostCommonValue(difference)) ? mostCommonValue(difference) : "VALUE"))
                        .collect(Collectors.joining())
                + nodeOption(differences.stream()
                        .flatMap(difference -> outlierNodes(difference).stream())
                        .distinct()
                        .toList());
    }

    /** Returns a {@code --node} option if only one node needs the change, so that the others are not restarted. */
    private static String nodeOption(List<String> nodes) {
        return nodes.size() == 1 ? " --node " + nodes.get(0) : "";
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

    /**
     * Returns whether the value can be pasted into a command. Secrets are not available here, and other values may need
     * quoting.
     */
    private static boolean isShellSafe(String value) {
        return value.matches("[A-Za-z0-9_.:/-]+");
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
                        "HALF_CLOSED",
                        null,
                        "the cluster is only partly secured: " + String.join(", ", settings) + " on "
                                + String.join(", ", ids),
                        "the cluster still accepts plaintext or unauthenticated requests",
                        "raftkvctl access enable   # or, to revert: raftkvctl access disable",
                        "access"));
    }

    private static List<DoctorFinding> checkOperations(Invocation invocation) {
        try {
            return OperationRunner.store(invocation.environment()).list().stream()
                    .filter(stored -> stored.isUnfinished() && stored.pid().isEmpty())
                    .filter(stored -> stored.operation()
                            .filter(known -> known.begun()
                                    .context()
                                    .equals(invocation.context().name()))
                            .isPresent())
                    .map(stored -> DoctorFinding.warning(
                            "OPERATION_INTERRUPTED",
                            null,
                            "operation " + stored.id() + " was interrupted and is not finished: "
                                    + stored.operation().orElseThrow().begun().title(),
                            "this machine rejects other multi-step operations on this context until you resume or abort it;"
                                    + " single-step commands, such as remove, and other machines are not blocked",
                            "raftkvctl op resume " + stored.id(),
                            "interrupted"))
                    .toList();
        } catch (IOException notReadable) {
            return List.of();
        }
    }

    /** Checks the expiry of the token that this command authenticates with (RFC 7519, section 4.1.4). */
    private static Optional<DoctorFinding> token(Invocation invocation) {
        return invocation
                .globalOptions()
                .token(invocation.context(), invocation.environment())
                .flatMap(ClusterChecks::expiry)
                .map(expiry -> Duration.between(Instant.now(), expiry))
                .filter(remaining -> remaining.compareTo(TOKEN_EXPIRY_WARNING) < 0)
                .map(remaining -> DoctorFinding.warning(
                        "TOKEN",
                        null,
                        "your token "
                                + (remaining.isNegative()
                                        ? "has expired"
                                        : "expires in " + HumanDuration.format(remaining)),
                        "scheduled jobs on this machine that use the token will fail",
                        "put a new token in the context's token file or in RAFTKVCTL_TOKEN",
                        DEFAULT_RUNBOOK));
    }

    private static Optional<Instant> expiry(String token) {
        String[] parts = token.split("\\.");
        if (parts.length != 3) {
            return Optional.empty();
        }
        try {
            long seconds = Json.mapper()
                    .readTree(Base64.getUrlDecoder().decode(parts[1]))
                    .path("exp")
                    .asLong();
            return seconds == 0 ? Optional.empty() : Optional.of(Instant.ofEpochSecond(seconds));
        } catch (IOException | IllegalArgumentException notAToken) {
            return Optional.empty();
        }
    }

    /**
     * Checks the backups in the repositories that this machine has configured or copies to. Other backups may exist
     * elsewhere.
     */
    private static List<DoctorFinding> checkBackups(Invocation invocation, ClusterStatus status) {
        List<DoctorFinding> findings = new ArrayList<>();
        if (status.clusterId() == null) {
            return findings;
        }
        Set<String> checked = new HashSet<>();
        Map<String, NamedRepository> copies = new LinkedHashMap<>();
        for (NamedRepository location : invocation.contextStore().repositories()) {
            String remedy = "raftkvctl backup create --repo " + location.name();
            if (checkRepository(invocation, location, status.clusterId(), false, remedy, findings)) {
                checked.add(location.address().key());
                ScheduleCoverage.copyTargets(invocation.environment(), RepositoryOption.owner(invocation, location))
                        .forEach(copy -> copies.put(
                                "raftkvctl backup copy --repo " + location.name() + " --to " + copy.name(), copy));
            }
        }
        copies.forEach((remedy, copy) -> {
            if (checked.add(copy.address().key())) {
                checkRepository(invocation, copy, status.clusterId(), true, remedy, findings);
            }
        });
        return findings;
    }

    /**
     * @param expected whether the repository is expected to contain backups of this cluster
     * @return whether the repository contains such backups or is expected to
     */
    private static boolean checkRepository(
            Invocation invocation,
            NamedRepository location,
            String clusterId,
            boolean expected,
            String remedy,
            List<DoctorFinding> findings) {
        try {
            Repository repository = RepositoryOption.open(invocation, location);
            if (repository.ofCluster(clusterId).isEmpty() && !expected) {
                return false;
            }
            checkRepository(location.name(), repository, LiveHistory.find(invocation), clusterId, remedy, findings);
        } catch (IOException | CtlException e) {
            findings.add(DoctorFinding.failure(
                    "REPOSITORY",
                    null,
                    "the repository " + location.name() + " cannot be read: " + ErrorMessages.of(e),
                    "the backups in this repository cannot be checked",
                    // Prefer the exception's remedy, because a repository that cannot be opened cannot be checked.
                    remedyOf(e).orElse("raftkvctl repo check --repo " + location.name()),
                    "repository"));
        }
        return true;
    }

    private static Optional<String> remedyOf(Exception failure) {
        if (failure instanceof RemoteStorageException storage) {
            return storage.remedy();
        }
        return failure instanceof CtlException known ? known.remedy() : Optional.empty();
    }

    private static void checkRepository(
            String name,
            Repository repository,
            Optional<HistoryPoint> live,
            String clusterId,
            String remedy,
            List<DoctorFinding> findings)
            throws IOException {
        BranchTree tree = BranchTree.read(repository);
        if (tree.hasFork(Set.of(clusterId))) {
            findings.add(DoctorFinding.warning(
                    "BACKUP_FORK",
                    null,
                    name + " has backups of several branches of this cluster",
                    "old branches are never pruned completely, and a restore without a running cluster may need a backup ID",
                    "raftkvctl backup branch list --repo " + name,
                    "branches"));
        }
        Optional<Duration> age = tree.protecting(clusterId, live)
                .newest(repository.verifiedEntries())
                .map(entry -> Duration.between(Instant.ofEpochMilli(entry.createdMillis()), Instant.now()));
        if (!tree.isUndetermined(clusterId, live) && (age.isEmpty() || age.get().compareTo(BACKUP_AGE_MAX) > 0)) {
            findings.add(DoctorFinding.failure(
                    "BACKUP_AGE",
                    null,
                    "the newest verified backup in " + name + " is "
                            + age.map(time -> time.toHours() + " hours old").orElse("missing"),
                    "if the cluster is lost, writes that are not in a backup cannot be restored",
                    remedy,
                    "BackupTooOld"));
        }
        Optional<Duration> drill = Optional.ofNullable(
                        repository.lastDrills().of(Optional.of(clusterId)).good())
                .map(good ->
                        Duration.between(Instant.ofEpochMilli(good.outcome().atMillis()), Instant.now()));
        if (drill.isPresent() && drill.get().compareTo(DRILL_AGE_MAX) > 0) {
            findings.add(DoctorFinding.warning(
                    "DRILL_AGE",
                    null,
                    "the last restore drill from " + name + " was " + HumanDuration.format(drill.get()) + " ago",
                    "no recent drill has verified that the backups can be restored",
                    "raftkvctl backup drill --repo " + name,
                    "DrillTooOld"));
        }
    }
}
