package io.raftkv.ctl.feature.doctor;

import static io.raftkv.ctl.base.remedy.ActionKind.FIX_CONFIG;
import static io.raftkv.ctl.base.remedy.ActionKind.FREE_SPACE;
import static io.raftkv.ctl.base.remedy.ActionKind.LOGS;
import static io.raftkv.ctl.base.remedy.ActionKind.REBUILD;
import static io.raftkv.ctl.base.remedy.ActionKind.REPAIR_HOST;
import static io.raftkv.ctl.base.remedy.ActionKind.START;
import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.StopCause;
import io.raftkv.ctl.base.client.ExitReason;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.host.ReinstalledMemberException;
import io.raftkv.ctl.base.host.ServiceState;
import io.raftkv.ctl.base.host.ServiceStatus;
import io.raftkv.ctl.base.host.UnmountedVolume;
import io.raftkv.ctl.base.remedy.Remedy;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Determines from a host's facts why its node does not respond. A start is advised only if the node has its data and its
 * configuration, and the cause of its last exit is known to be harmless.
 */
record NodeCheck(NodeFacts node, ClusterFacts facts) {
    private static final Path TLS_DIRECTORY = HostService.DEFAULT_CONFIG_DIRECTORY.resolve("tls");
    private static final Pattern LISTENER = Pattern.compile("(\\d+) (\\d+) (.+)");

    /** The causes that have to be repaired even if the node has no data, and that may be hiding its data. */
    private static final Set<StopCause> BLOCKS_REBUILD = Set.of(
            StopCause.BAD_CONFIG,
            StopCause.FILE_UNREADABLE,
            StopCause.CERTIFICATE_EXPIRED,
            StopCause.DATA_INACCESSIBLE,
            StopCause.RESTORE_INTERRUPTED);

    Optional<DoctorFinding> evaluate() {
        if (node.status().isUp()) {
            return checkStore();
        }
        return checkStore()
                .or(this::checkVolume)
                .or(this::checkInstallation)
                .or(() -> node.service()
                        .filter(service -> service.isDown() || node.isRestarting() || node.isStarting())
                        .flatMap(service -> checkPorts(service).or(() -> checkService(service))));
    }

    /** The status can miss a standalone store, for example because a secured context cannot connect to it. */
    private Optional<DoctorFinding> checkStore() {
        boolean runs = node.service()
                .filter(service -> service.state() == ServiceState.RUNNING)
                .isPresent();
        return runs
                        && node.has("standalone_data")
                        && !node.status().isStandalone()
                        && facts.hosts().size() > 1
                ? Optional.of(DoctorFinding.failure(
                        FindingCode.STANDALONE_NODE,
                        node.id(),
                        node.status().describeOwnStore(),
                        null,
                        node.disableService().then(Remedy.DOCTOR)))
                : Optional.empty();
    }

    private Optional<DoctorFinding> checkVolume() {
        return node.host()
                .flatMap(host -> host.fact("unmounted"))
                .filter(fact -> lacksData())
                .map(fact -> {
                    UnmountedVolume volume = UnmountedVolume.parse(node.id(), fact);
                    Remedy mount = REPAIR_HOST
                            .run(node.host().get().byHand().apply(volume.mountCommand()))
                            .then(START.on(node.id()))
                            .or(volume.remedyIfLost());
                    // An agent that is waiting to join would keep using the directory under the mount.
                    boolean runs =
                            node.service().filter(service -> !service.isDown()).isPresent();
                    return DoctorFinding.failure(
                            FindingCode.VOLUME_NOT_MOUNTED,
                            node.id(),
                            volume.describe(),
                            "the node's data may be intact, and a rebuild would write to the wrong disk",
                            runs
                                    ? onHost(
                                                    "systemctl stop %s",
                                                    node.host().get().unit())
                                            .then(mount)
                                    : mount);
                });
    }

    private Optional<DoctorFinding> checkInstallation() {
        // If no host has the service, the agents are run in another way.
        boolean usesSystemd =
                facts.nodes().stream().anyMatch(other -> other.service().isPresent());
        boolean uninstalled = usesSystemd && node.has("no_agent");
        if (isSingleNode() || !(uninstalled || node.has("default_config") || isRefusedAsStandalone())) {
            return Optional.empty();
        }
        String id = node.id();
        Remedy remedy;
        if (!lacksData()) {
            remedy = FIX_CONFIG
                    .instruct(
                            "restore the node's package and configuration (see the ServiceDown runbook); its data is still in place")
                    .then(START.on(id));
        } else {
            remedy = REBUILD.on(id).comment("sets the host up like the other members, and adds it again");
            // A service that keeps restarting would serve an empty store as soon as the cluster stops calling it.
            if (node.service().filter(service -> !service.isDown()).isPresent()) {
                remedy = node.disableService().then(remedy);
            }
        }
        return Optional.of(DoctorFinding.failure(
                FindingCode.NOT_CONFIGURED,
                id,
                uninstalled ? "the agent is not installed" : "the host has only a standalone node's configuration",
                "the node cannot start as a member of this cluster",
                remedy));
    }

    private Optional<DoctorFinding> checkPorts(ServiceStatus service) {
        return node.host()
                .flatMap(host -> host.fact("listener")
                        .map(LISTENER::matcher)
                        .filter(Matcher::matches)
                        // A starting agent may already have opened one of its ports.
                        .filter(process -> service.isDown()
                                || service.isAwaitingRestart()
                                || !process.group(3).equals("java"))
                        .map(process -> DoctorFinding.failure(
                                FindingCode.PORT_TAKEN,
                                node.id(),
                                "port " + process.group(1) + " is used by another program: " + process.group(3)
                                        + ", process " + process.group(2),
                                "the agent cannot start",
                                host.fact("listener_unit")
                                        .map(unit -> onHost("systemctl stop %s", unit))
                                        .orElse(onHost("kill %s", process.group(2)))
                                        .labeled("stop that program")
                                        .then(START.on(node.id())))));
    }

    private Optional<DoctorFinding> checkService(ServiceStatus service) {
        if (node.isStarting()) {
            return checkJoin();
        }
        // Without an exit in its log, the agent was running normally until it was killed or its host went down.
        ExitReason exit = node.exitMessage()
                .orElse(ExitReason.of(
                        service.state() == ServiceState.STOPPED ? StopCause.STOPPED : StopCause.UNKNOWN, ""));
        String evidence =
                describe(service) + (exit.message().isEmpty() ? "" : "; the agent's last error: " + exit.message());
        Remedy remedy = lacksData() && !BLOCKS_REBUILD.contains(exit.cause()) ? withoutData(exit) : remedy(exit);
        boolean rebuilds = remedy.first().kind() == REBUILD;
        DoctorFinding finding = DoctorFinding.failure(
                FindingCode.SERVICE_DOWN,
                node.id(),
                evidence,
                node.missingDataWarning()
                        .orElse(rebuilds ? "restarting will not help: the node's data must be replaced" : null),
                remedy);
        return Optional.of(rebuilds ? finding.withPage("replace") : finding);
    }

    /** An agent without data keeps asking to join until there is a leader, so it counts as lost while there is none. */
    private Optional<DoctorFinding> checkJoin() {
        if (!node.has("joining") || !lacksData() || facts.status().hasLeader() || isSingleNode()) {
            return Optional.empty();
        }
        return Optional.of(DoctorFinding.failure(
                        FindingCode.SERVICE_DOWN,
                        node.id(),
                        "the agent has no data, and cannot join without a leader",
                        node.missingDataWarning().orElse(null),
                        REBUILD.on(node.id()))
                .withPage("replace"));
    }

    private Remedy remedy(ExitReason exit) {
        String id = node.id();
        Remedy start = START.on(id);
        Remedy logs = LOGS.on(id).comment("find and fix the cause before you start the node");
        return switch (exit.cause()) {
            case STOPPED, HUNG, BUG, PORT_IN_USE -> {
                if (node.host().isEmpty() || node.isRestarting()) {
                    yield logs;
                }
                yield node.host().get().isMasked()
                        ? onHost("systemctl unmask %s", node.host().get().unit())
                                .labeled("unmask the service")
                                .then(start)
                        : start;
            }
            case BAD_CONFIG ->
                FIX_CONFIG
                        .instruct("correct " + exit.file() + ", or the file that it names, on the node's host")
                        .then(start);
            case FILE_UNREADABLE ->
                node.host()
                        .flatMap(host -> host.fact("User"))
                        .map(user -> grantAccess(user, exit.file(), start))
                        .orElse(logs);
            case CERTIFICATE_EXPIRED ->
                REPAIR_HOST
                        .run(command("raftkvctl tls renew %s", id))
                        .labeled("install a renewed certificate; with the built-in CA")
                        .then(start);
            case NO_SPACE ->
                FREE_SPACE
                        .instruct(
                                "free disk space on the node's host if it is still full, without deleting the node's own files")
                        .then(start);
            case HEAP_FULL ->
                FIX_CONFIG
                        .instruct("the heap is too small: raise limits.memory in config.yaml on the node's host")
                        .then(start);
            case KILLED_BY_KERNEL ->
                FIX_CONFIG
                        .instruct(
                                "the host or the unit ran out of memory: lower limits.memory in config.yaml on the node's host, or give the node more memory")
                        .then(start);
            case IDENTITY_CHANGED ->
                exit.dataOwner().filter(owner -> !owner.equals(id)).isPresent()
                        ? foreignData(exit)
                        : FIX_CONFIG
                                .instruct("revert the configuration on the node's host")
                                .then(start);
            case FOREIGN_DATA -> foreignData(exit);
            case DATA_UNUSABLE, NOT_JOINED, NOT_CONFIGURED -> withoutData(exit);
            case DISK_FAILED, DATA_INACCESSIBLE, CANNOT_BOOTSTRAP, RESTORE_INTERRUPTED ->
                exit.remedy()
                        .map(REPAIR_HOST::instruct)
                        .map(repair -> repair.then(start))
                        .orElse(logs);
            case UNKNOWN -> logs;
        };
    }

    /**
     * The agent names only one file, although its directory and the files next to it may be unreadable too. Only the
     * node's own TLS directory is changed as a whole, because another directory may hold other programs' keys.
     */
    private Remedy grantAccess(String group, String file, Remedy start) {
        if (file.startsWith(TLS_DIRECTORY + "/")) {
            return onHost("chgrp -R %s %s", group, TLS_DIRECTORY)
                    .then(onHost("chmod -R g+rX %s", TLS_DIRECTORY))
                    .then(start);
        }
        return onHost("chgrp %s %s", group, file)
                .then(onHost("chmod g+r %s", file))
                .then(start)
                .or("the user " + group + " also needs access to the file's directories and the other TLS files");
    }

    private Remedy foreignData(ExitReason exit) {
        return withoutData(exit)
                .or("the host has another node's data; if the wrong volume is mounted, mount the right one instead");
    }

    /** A single node has no other member to copy the data from. */
    private Remedy withoutData(ExitReason exit) {
        return isSingleNode()
                ? REPAIR_HOST.instruct(exit.remedy()
                        .orElse("if this node has had data, " + ReinstalledMemberException.SOLE_NODE_REMEDY
                                + "; if it is new, start it with systemctl"))
                : REBUILD.on(node.id());
    }

    /** The data of a standalone node does not count for a member. */
    private boolean lacksData() {
        return node.has("no_member_data")
                || node.has("other_store")
                || (node.host().isEmpty() && isRefusedAsStandalone())
                || (node.has("standalone_data") && !isSingleNode());
    }

    private boolean isRefusedAsStandalone() {
        return node.isRestarting()
                && node.exitMessage().map(ExitReason::cause).equals(Optional.of(StopCause.NOT_CONFIGURED));
    }

    private boolean isSingleNode() {
        return facts.status().nodes().stream().filter(NodeStatus::hasId).count() < 2;
    }

    private Remedy onHost(String template, Object... arguments) {
        return node.host().orElseThrow().repair(template, arguments);
    }

    private String describe(ServiceStatus status) {
        if (node.host().filter(HostFacts::isMasked).isPresent()) {
            return "the service is down and masked";
        }
        if (!node.isRestarting()) {
            return "the service is down: " + status.detail();
        }
        return node.host().flatMap(host -> host.number("NRestarts")).orElse(0L) > 1
                ? "the service is in a crash loop"
                : "the agent exited, and systemd is restarting it";
    }
}
