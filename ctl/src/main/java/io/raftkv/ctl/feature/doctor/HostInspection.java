package io.raftkv.ctl.feature.doctor;

import io.raftkv.api.ExitCode;
import io.raftkv.api.StopCause;
import io.raftkv.api.node.ConfigResponse;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.client.ExitReason;
import io.raftkv.ctl.base.cluster.NodeStarter;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.DataIdentity;
import io.raftkv.ctl.base.host.ExitLogReader;
import io.raftkv.ctl.base.host.HostCommand;
import io.raftkv.ctl.base.host.HostConnector;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.HostProblem;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.host.ServiceState;
import io.raftkv.ctl.base.host.ServiceStatus;
import io.raftkv.ctl.base.host.StartGuard;
import io.raftkv.ctl.base.output.BestEffort;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.diagnosis.HostAccess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The result of connecting to a node's host. After a failure, the parts that were not read are empty.
 *
 * @param exitReason the exit reason of an agent that is not running
 */
record HostInspection(
        Optional<StartGuard> guard,
        Optional<ServiceStatus> service,
        Optional<ExitReason> exitReason,
        Optional<HostFacts> facts,
        Optional<CtlException> failure) {
    /** Succeeds if anything is returned, which is an alert on a TLS port. */
    private static final String LOCAL_REQUEST =
            "exec 3<>\"/dev/tcp/$0/$1\" && printf 'GET /health HTTP/1.0\\r\\n\\r\\n' >&3 && read -r -n 1 <&3";

    /** The result for a host that has not responded by the deadline. */
    static final HostInspection LATE = new HostInspection(
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.of(new CtlException(ExitCode.TIMEOUT, "the host did not respond in time")));

    /** @param names the host names that the host must be able to resolve */
    static HostInspection of(Invocation invocation, NodeEntry entry, NodeStatus node, List<String> names) {
        Optional<StartGuard> guard = Optional.empty();
        Optional<ServiceStatus> status = Optional.empty();
        Optional<ExitReason> exitReason = Optional.empty();
        try {
            HostService service = invocation.hosts().service(entry);
            // The guard is read first, so that a service is never reported as stopped while its guard is unknown.
            guard = service.startGuard();
            status = Optional.of(service.status());
            exitReason = status.filter(known -> known.isDown() || known.state() == ServiceState.STARTING)
                    .flatMap(down -> exitReason(service, down));
            return new HostInspection(
                    guard,
                    status,
                    exitReason,
                    Optional.of(facts(invocation, entry, node, status.get(), names)),
                    Optional.empty());
        } catch (CtlException e) {
            Optional<HostFacts> facts = BestEffort.find(() -> withoutAgent(invocation, entry, e));
            return new HostInspection(guard, status, exitReason, facts, Optional.of(e));
        }
    }

    private static Optional<ExitReason> exitReason(HostService service, ServiceStatus status) {
        try {
            return ExitLogReader.read(service);
        } catch (CtlException e) {
            return status.isDown()
                    ? Optional.of(ExitReason.of(StopCause.UNKNOWN, "unknown, because the log cannot be read"))
                    : Optional.empty();
        }
    }

    private static HostFacts facts(
            Invocation invocation, NodeEntry entry, NodeStatus node, ServiceStatus service, List<String> names) {
        HostConnector hosts = invocation.hosts();
        HostFacts facts = HostFacts.collect(hosts, entry, entry.dataDirectory(), names, ports(entry, node));
        if (node.hasTimedOut() && service.state() == ServiceState.RUNNING) {
            Endpoint own = Endpoint.parse(entry.http());
            HostCommand request = HostCommand.of(
                    "timeout",
                    "2",
                    "bash",
                    "-c",
                    LOCAL_REQUEST,
                    own.host().replaceAll("[\\[\\]]", ""),
                    String.valueOf(own.port()));
            return facts.with("responds_locally", hosts.host(entry).run(request).isSuccess());
        }
        if (node.isUp()
                || facts.fact("no_member_data")
                        .or(() -> facts.fact("standalone_data"))
                        .isEmpty()) {
            return facts;
        }
        // The inventory may name the wrong directory, and an edited configuration may still be a standalone node's.
        Optional<ConfigResponse> settings =
                NodeStarter.settings(invocation.cluster().node(entry));
        Optional<Path> configured = settings.flatMap(config -> config.value("storage.data_dir"))
                .map(Path::of)
                .filter(directory -> directory.isAbsolute() && !directory.equals(entry.dataDirectory()));
        DataIdentity data = DataIdentity.read(hosts.host(entry), configured.orElse(entry.dataDirectory()));
        return configured
                .map(directory -> HostFacts.collect(hosts, entry, directory, names, ports(entry, node)))
                .orElse(facts)
                .with(
                        "other_store",
                        invocation
                                .expectedCluster()
                                .filter(data::isOtherStandaloneStore)
                                .isPresent())
                .with(
                        "default_config",
                        settings.flatMap(config -> config.value("raft.enabled")).equals(Optional.of("false")));
    }

    /** Distinguishes a missing package from a wrong service name in the context. */
    private static Optional<HostFacts> withoutAgent(Invocation invocation, NodeEntry entry, CtlException failure) {
        HostConnector hosts = invocation.hosts();
        if (!has(failure, HostProblem.SERVICE_UNKNOWN)
                || hosts.service(entry).software().installed().isPresent()) {
            return Optional.empty();
        }
        return Optional.of(HostFacts.collect(hosts, entry, entry.dataDirectory(), List.of(), List.of())
                .with("no_agent", true));
    }

    Optional<CtlException> changedKey() {
        return failure.filter(e -> has(e, HostProblem.HOST_KEY_CHANGED));
    }

    private static boolean has(CtlException failure, HostProblem problem) {
        return failure instanceof HostException host && host.problem() == problem;
    }

    HostAccess access() {
        if (guard.isPresent() || service.isPresent() || facts.isPresent()) {
            return HostAccess.AVAILABLE;
        }
        ExitCode code = failure.orElseThrow().exitCode();
        return code == ExitCode.UNREACHABLE || code == ExitCode.TIMEOUT ? HostAccess.UNREACHABLE : HostAccess.FAILED;
    }

    /** Returns the client port, and the Raft port if a member reported it. */
    private static List<Integer> ports(NodeEntry entry, NodeStatus node) {
        List<Integer> ports = new ArrayList<>();
        ports.add(Endpoint.parse(entry.http()).port());
        if (node.address() != null && node.address().matches(".*:\\d{1,5}")) {
            ports.add(Integer.valueOf(node.address().replaceFirst(".*:", "")));
        }
        return ports;
    }
}
