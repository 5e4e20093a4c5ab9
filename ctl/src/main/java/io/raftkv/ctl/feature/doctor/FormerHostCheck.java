package io.raftkv.ctl.feature.doctor;

import static io.raftkv.ctl.base.remedy.ActionKind.STOP_SERVICE;

import io.raftkv.api.ExitCode;
import io.raftkv.api.access.WhoAmIResponse;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.RejoinAdvice;
import io.raftkv.ctl.base.client.RequestSender;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.diagnosis.FormerHost;
import io.raftkv.ctl.service.diagnosis.FormerHostClient;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** Detects a lost cluster that is running again after {@code recover cluster} rebuilt it on other hosts. */
final class FormerHostCheck {

    private enum Observation {
        /** The address is unreachable, or its agent is fenced, a current member, or in an unrelated cluster. */
        NO_CONFLICT,
        OLD_CLUSTER,
        /** The port is open, but the TLS handshake failed or the request timed out. */
        UNIDENTIFIED
    }

    private FormerHostCheck() {}

    /** @param skipped receives the reason if the former hosts cannot be listed */
    static List<DoctorFinding> of(Invocation invocation, ClusterStatus status, Consumer<String> skipped) {
        List<FormerHost> hosts = recordedHosts(invocation.client(), skipped).stream()
                .filter(host -> status.members().stream()
                        .noneMatch(member -> host.http().equals(member.http())))
                .toList();
        Map<Observation, List<FormerHost>> observed = new EnumMap<>(Observation.class);
        Parallel.map(hosts, host -> Map.entry(observe(invocation, status, host), host))
                .forEach(result -> observed.computeIfAbsent(result.getKey(), unused -> new ArrayList<>())
                        .add(result.getValue()));
        List<DoctorFinding> findings = new ArrayList<>();
        if (observed.containsKey(Observation.OLD_CLUSTER)) {
            findings.add(running(status.name(), observed.get(Observation.OLD_CLUSTER)));
        }
        if (observed.containsKey(Observation.UNIDENTIFIED)) {
            findings.add(unidentified(status.name(), observed.get(Observation.UNIDENTIFIED)));
        }
        return findings;
    }

    /** Checks the role first, so that monitoring does not fill the audit log with denied requests. */
    private static List<FormerHost> recordedHosts(AgentClient client, Consumer<String> skipped) {
        try {
            WhoAmIResponse caller = client.whoAmI();
            return caller.isAnybody() || caller.isAdministrator() ? new FormerHostClient(client).list() : List.of();
        } catch (CtlException e) {
            if (e.exitCode() != ExitCode.ACCESS_DENIED) {
                skipped.accept("former hosts were not checked: " + e.getMessage());
            }
            return List.of();
        }
    }

    /** Sends no token, because the address may now belong to another machine. */
    private static Observation observe(Invocation invocation, ClusterStatus status, FormerHost host) {
        Context target = Context.of(status.name(), List.of(host.http()))
                .withTls(invocation.context().tls());
        try (AgentClient agent = AgentClient.of(target, Optional.empty(), invocation.timeout())) {
            HealthResponse health = agent.health();
            boolean old = agent.cluster()
                    .filter(tag -> tag.clusterId().equals(status.clusterId()))
                    .filter(tag -> !Objects.equals(tag.epoch(), status.epoch()))
                    .isPresent();
            return old && health.problems().stream().noneMatch(RejoinAdvice::isNeeded)
                    ? Observation.OLD_CLUSTER
                    : Observation.NO_CONFLICT;
        } catch (CtlException e) {
            return RequestSender.isCertificateRejected(e) || RequestSender.isTimeoutAfterConnecting(e)
                    ? Observation.UNIDENTIFIED
                    : Observation.NO_CONFLICT;
        }
    }

    private static DoctorFinding running(String context, List<FormerHost> hosts) {
        return DoctorFinding.failure(
                FindingCode.FORMER_HOST_RUNNING,
                null,
                "the cluster that " + context + " was recovered from is running on " + FormerHost.names(hosts, ", "),
                "split brain: both clusters can accept the same tokens and grant the same locks. If " + context
                        + " is only a rehearsal, add --forget to the command, which leaves those hosts running",
                STOP_SERVICE.run(FormerHost.fenceCommand(context, hosts)));
    }

    private static DoctorFinding unidentified(String context, List<FormerHost> hosts) {
        return DoctorFinding.warning(
                FindingCode.FORMER_HOST_UNIDENTIFIED,
                null,
                "a server listens at the lost cluster's address on " + FormerHost.names(hosts, ", ")
                        + ", but could not be identified because the TLS handshake failed or the request timed out",
                "the old cluster may be running again; the command checks over SSH before it stops anything. If "
                        + context + " is only a rehearsal, or the hosts have been reused, add --forget",
                STOP_SERVICE.run(FormerHost.fenceCommand(context, hosts)));
    }
}
