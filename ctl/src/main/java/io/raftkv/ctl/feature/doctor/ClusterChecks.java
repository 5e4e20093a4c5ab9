package io.raftkv.ctl.feature.doctor;

import io.raftkv.api.Json;
import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ClusterVerdict;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationRunner;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.service.config.ComparedSettingValue;
import io.raftkv.ctl.service.config.ConfigComparison;
import io.raftkv.ctl.service.config.SettingDifference;
import io.raftkv.ctl.service.repository.CatalogEntry;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.schedule.ScheduledRuns;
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

/** What only shows when the nodes are compared, and what an operator's machine knows of the cluster. */
final class ClusterChecks {
    private static final Duration BACKUP_MAX = Duration.ofHours(26);
    private static final Duration DRILL_MAX = Duration.ofDays(35);
    private static final Duration TOKEN_MIN = Duration.ofDays(14);
    private static final int LEADER_CHANGES_MAX = 3;
    private static final String COMPACTION = "wal.compaction_enabled";
    private static final String GENERAL_PAGE = "health";
    /** In the words of TLS (RFC 8446, section 6.2), as the JDK gives them. */
    private static final String EXPIRED = "(certificate_expired)";

    /** For what {@code raftkvctl status} finds, by its code. */
    private static final Map<String, String> PAGES = Map.ofEntries(
            Map.entry("NO_LEADER", "RaftNoLeader"),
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
    /** These have one right value for each machine, or are reported on their own. */
    private static final Set<String> MAY_DIFFER = Set.of("limits.memory", COMPACTION);

    /** Whoever can log in to the machines can look closer than {@code raftkvctl status} advises. */
    private static final Set<String> HOST_HELPS = Set.of("DISK", "DISK_RESERVE", "NO_VOTE");

    /** The settings of a change-over, with the value that they have before and after it. */
    private static final Map<String, String> CLOSED =
            Map.of("tls.plain", "refused", "raft.tls.plain", "refused", "auth.anonymous", "none");

    private ClusterChecks() {}

    static List<DoctorFinding> of(Invocation invocation, ClusterFacts examination) {
        List<DoctorFinding> complaints = new ArrayList<>();
        examination.status().findings().stream()
                .filter(finding -> isSubject(finding.node(), examination))
                .map(finding -> complaint(invocation, finding, examination))
                .forEach(complaints::add);
        DivergenceCheck.of(examination.status()).stream()
                .filter(complaint -> isSubject(complaint.node(), examination))
                .forEach(complaints::add);
        complaints.addAll(elections(examination.nodes()));
        complaints.addAll(settings(examination.nodes()));
        halfClosed(examination.nodes()).ifPresent(complaints::add);
        complaints.addAll(HostChecks.clocks(examination.nodes()));
        token(invocation).ifPresent(complaints::add);
        complaints.addAll(operations(invocation));
        complaints.addAll(backups(invocation, examination.status()));
        return complaints;
    }

    /** @param id of the node that something is about, {@code null} for the whole cluster */
    private static boolean isSubject(String id, ClusterFacts examination) {
        return id == null
                || examination.nodes().stream().anyMatch(node -> node.id().equals(id));
    }

    private static DoctorFinding complaint(Invocation invocation, ClusterFinding finding, ClusterFacts examination) {
        boolean down = finding.code().equals("NODE_DOWN");
        if (down && finding.evidence().contains(EXPIRED)) {
            return expired(finding.node());
        }
        if (down && isHung(finding.node(), examination)) {
            return hung(finding);
        }
        boolean starts = down && isStarting(finding.node(), examination);
        DoctorFinding complaint = DoctorFinding.of(
                finding.severity(),
                finding.code(),
                finding.node(),
                starts ? "not responding yet: the service is starting" : finding.evidence(),
                null,
                Optional.ofNullable(finding.remedy())
                        .filter(remedy -> !starts && !HOST_HELPS.contains(finding.code()))
                        .orElseGet(() -> remedy(finding, examination)),
                PAGES.getOrDefault(finding.code(), GENERAL_PAGE));
        return finding.code().equals("NODE_DRAINED")
                ? complaint.curedBy(
                        "undrain " + finding.node(),
                        () -> invocation
                                .survey()
                                .take()
                                .node(finding.node())
                                .ifPresent(node ->
                                        invocation.client().at(node.http()).undrain()))
                : complaint;
    }

    /** Its agent runs, but no member and no raftkvctl can talk to it, so none can say whether a restart is safe. */
    private static DoctorFinding expired(String node) {
        return DoctorFinding.failure(
                "CERTIFICATE",
                node,
                "the certificate has expired",
                "clients and members cannot connect to this node",
                "install a renewed certificate; if you use the built-in CA: raftkvctl tls renew " + node,
                "CertificateExpiresSoon");
    }

    /** Whether it hangs together with all others, so that no restart can be proven safe. */
    private static boolean isHung(String node, ClusterFacts examination) {
        return examination.status().verdict() == ClusterVerdict.UNREACHABLE
                && examination.status().node(node).filter(NodeStatus::isHung).isPresent()
                && !isStarting(node, examination);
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

    private static boolean isStarting(String node, ClusterFacts examination) {
        return examination.nodes().stream().anyMatch(each -> each.id().equals(node) && each.isStarting());
    }

    /** Where the evidence is enough for {@code raftkvctl status}, and not for who looks for help. */
    private static String remedy(ClusterFinding finding, ClusterFacts examination) {
        return switch (finding.code()) {
            case "NODE_DOWN" -> "raftkvctl wait --for=healthy --timeout 15m";
            case "LAG" -> "raftkvctl wait --for=caught-up --timeout 30m";
            case "MEMBERSHIP_CHANGE" -> "raftkvctl wait --for=healthy --timeout 30m";
            case "MIXED_VERSIONS" -> "raftkvctl upgrade run --package FILE";
            case "NO_VOTE" -> finding.remedy() == null ? null : askLeader(finding, examination);
            case "DISK", "DISK_RESERVE" ->
                examination.node(finding.node()).orElseThrow().whatTakesTheSpace();
            default -> null;
        };
    }

    /** A command that tries the way that the leader's messages take. */
    private static String askLeader(ClusterFinding finding, ClusterFacts examination) {
        ClusterStatus status = examination.status();
        String address = status.node(finding.node()).orElseThrow().address();
        String attempt = "timeout 5 bash -c ': </dev/tcp/" + address.replaceFirst(":(\\d+)$", "/$1")
                + "' && echo reached || echo not reached";
        return examination.nodes().stream()
                .filter(node -> node.id().equals(status.leader()))
                .flatMap(node -> node.host().stream())
                .findFirst()
                .map(leader -> leader.byHand().apply(attempt)
                        + "   # tests whether the leader can reach this node's Raft port")
                .orElse(finding.remedy());
    }

    /** Each node counts those that it has seen. A leader on an overloaded machine is late, and others take its place. */
    private static List<DoctorFinding> elections(List<NodeFacts> nodes) {
        long changes = nodes.stream()
                .flatMap(node -> node.figures().stream())
                .mapToLong(figures -> Math.round(figures.sum("raftkv_raft_recent_leader_changes")))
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

    private static List<DoctorFinding> settings(List<NodeFacts> nodes) {
        List<DoctorFinding> complaints = new ArrayList<>();
        ConfigComparison table = new ConfigComparison();
        List<String> neverShortened = new ArrayList<>();
        for (NodeFacts node : nodes) {
            node.config().ifPresent(config -> {
                table.addNode(node.id(), config);
                if (config.settings().stream()
                        .anyMatch(setting -> setting.key().equals(COMPACTION) && "false".equals(setting.value()))) {
                    neverShortened.add(node.id());
                }
            });
        }
        if (!neverShortened.isEmpty()) {
            complaints.add(DoctorFinding.warning(
                    "COMPACTION_OFF",
                    null,
                    COMPACTION + " is false on " + String.join(", ", neverShortened),
                    "without compaction, the WAL will fill the disk",
                    "raftkvctl config apply --set " + COMPACTION + "=true" + onlyOn(neverShortened),
                    "HighWALSegmentCount"));
        }
        List<SettingDifference> differences = table.differences().stream()
                .filter(difference -> !difference.perNode() && !MAY_DIFFER.contains(difference.key()))
                .filter(difference -> !difference.values().containsValue(null)) // an older agent does not know the key
                .toList();
        if (!differences.isEmpty()) {
            complaints.add(DoctorFinding.warning(
                    "SETTINGS_DIFFER",
                    null,
                    "the nodes differ in "
                            + differences.stream().map(SettingDifference::key).collect(Collectors.joining(", ")),
                    "the cluster behaves differently depending on which node is the leader",
                    "raftkvctl config diff; then, for example: raftkvctl config apply"
                            + differences.stream()
                                    .map(difference -> " --set " + difference.key() + "="
                                            + (isPlain(usual(difference)) ? usual(difference) : "VALUE"))
                                    .collect(Collectors.joining())
                            + onlyOn(differences.stream()
                                    .flatMap(difference -> unusual(difference).stream())
                                    .distinct()
                                    .toList()),
                    "config-diff"));
        }
        return complaints;
    }

    /** As an option: a node that needs no change need not be restarted for it. */
    private static String onlyOn(List<String> nodes) {
        return nodes.size() == 1 ? " --node " + nodes.get(0) : "";
    }

    /** What most nodes have; "" for none. */
    private static String usual(SettingDifference difference) {
        Map<String, Long> counts = new TreeMap<>();
        difference.values().values().forEach(value -> counts.merge(text(value), 1L, Long::sum));
        return Collections.max(counts.entrySet(), Map.Entry.comparingByValue()).getKey();
    }

    private static List<String> unusual(SettingDifference difference) {
        return difference.values().entrySet().stream()
                .filter(each -> !text(each.getValue()).equals(usual(difference)))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static String text(ComparedSettingValue value) {
        return value == null || value.value() == null ? "" : value.value();
    }

    /** A secret is not known here, and other values may need quotes. */
    private static boolean isPlain(String value) {
        return value.matches("[A-Za-z0-9_.:/-]+");
    }

    /** Until it is over, no other change of the cluster is allowed from here. */
    static Optional<DoctorFinding> halfClosed(List<NodeFacts> nodes) {
        Set<String> ids = new TreeSet<>();
        Set<String> settings = new TreeSet<>();
        for (NodeFacts node : nodes) {
            CLOSED.forEach((key, closed) -> node.config()
                    .flatMap(config -> config.value(key))
                    .filter(value -> !value.equalsIgnoreCase(closed))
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

    private static List<DoctorFinding> operations(Invocation invocation) {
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
                            "other operations are rejected until this one is finished",
                            "raftkvctl op resume " + stored.id(),
                            "interrupted"))
                    .toList();
        } catch (IOException notReadable) {
            return List.of();
        }
    }

    /** The one that this command was allowed in with (RFC 7519, section 4.1.4). */
    private static Optional<DoctorFinding> token(Invocation invocation) {
        return invocation
                .givenOptions()
                .token(invocation.context(), invocation.environment())
                .flatMap(ClusterChecks::end)
                .map(end -> Duration.between(Instant.now(), end))
                .filter(left -> left.compareTo(TOKEN_MIN) < 0)
                .map(left -> DoctorFinding.warning(
                        "TOKEN",
                        null,
                        "your token " + (left.isNegative() ? "has expired" : "expires in " + HumanDuration.of(left)),
                        "scheduled jobs on this machine that use the token will fail",
                        "put a new token in the context's token file or in RAFTKVCTL_TOKEN",
                        GENERAL_PAGE));
    }

    private static Optional<Instant> end(String token) {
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

    /** In the repositories that this machine knows, or copies backups to; others may be elsewhere. */
    private static List<DoctorFinding> backups(Invocation invocation, ClusterStatus status) {
        List<DoctorFinding> complaints = new ArrayList<>();
        if (status.clusterId() == null) {
            return complaints;
        }
        Set<String> judged = new HashSet<>();
        Map<String, NamedRepository> copies = new LinkedHashMap<>();
        for (NamedRepository location : invocation.contextStore().repositories()) {
            String remedy = "raftkvctl backup create --repo " + location.name();
            if (judge(invocation, location, status.clusterId(), false, remedy, complaints)) {
                judged.add(location.address().key());
                ScheduledRuns.copyTargets(invocation.environment(), RepositoryOption.owner(invocation, location))
                        .forEach(copy -> copies.put(
                                "raftkvctl backup copy --repo " + location.name() + " --to " + copy.name(), copy));
            }
        }
        copies.forEach((remedy, copy) -> {
            if (judged.add(copy.address().key())) {
                judge(invocation, copy, status.clusterId(), true, remedy, complaints);
            }
        });
        return complaints;
    }

    /**
     * @param expected whether it should have backups of this cluster
     * @return whether it has some, or should have
     */
    private static boolean judge(
            Invocation invocation,
            NamedRepository location,
            String clusterId,
            boolean expected,
            String remedy,
            List<DoctorFinding> complaints) {
        try {
            Repository repository = RepositoryOption.open(invocation, location);
            if (repository.ofCluster(clusterId).isEmpty() && !expected) {
                return false;
            }
            judge(location.name(), repository, clusterId, remedy, complaints);
        } catch (IOException | CtlException e) {
            complaints.add(DoctorFinding.failure(
                    "REPOSITORY",
                    null,
                    "the repository " + location.name() + " cannot be read: " + ErrorMessages.of(e),
                    "the backups in this repository cannot be checked",
                    // What cannot be opened cannot be checked either.
                    (e instanceof CtlException known ? known.remedy() : Optional.<String>empty())
                            .orElse("raftkvctl repo check --repo " + location.name()),
                    "repository"));
        }
        return true;
    }

    private static void judge(
            String name, Repository repository, String clusterId, String remedy, List<DoctorFinding> complaints)
            throws IOException {
        Optional<Duration> age = CatalogEntry.newest(repository.proven().stream()
                        .filter(entry -> entry.clusterId().equals(clusterId))
                        .toList())
                .map(entry -> Duration.between(Instant.ofEpochMilli(entry.createdMillis()), Instant.now()));
        if (age.isEmpty() || age.get().compareTo(BACKUP_MAX) > 0) {
            complaints.add(DoctorFinding.failure(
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
        if (drill.isPresent() && drill.get().compareTo(DRILL_MAX) > 0) {
            complaints.add(DoctorFinding.warning(
                    "DRILL_AGE",
                    null,
                    "the last restore drill from " + name + " was " + HumanDuration.of(drill.get()) + " ago",
                    "no recent drill has verified that the backups can be restored",
                    "raftkvctl backup drill --repo " + name,
                    "DrillTooOld"));
        }
    }
}
