package io.raftkv.ctl.feature.doctor;

import io.raftkv.api.node.ConfigResponse;
import io.raftkv.ctl.base.client.MetricsSample;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.host.ExitReason;
import io.raftkv.ctl.base.host.ServiceState;
import io.raftkv.ctl.base.host.ServiceStatus;
import java.util.Optional;

/**
 * What is known of one node. Each part may be missing: the node is down, its host is not in the inventory, or this
 * user may not ask.
 *
 * @param figures of now
 * @param recent counted between two moments
 * @param lastWords of an agent that does not run
 */
record NodeFacts(
        NodeStatus status,
        Optional<MetricsSample> figures,
        Optional<MetricsSample> recent,
        Optional<ConfigResponse> config,
        Optional<ServiceStatus> service,
        Optional<ExitReason> lastWords,
        Optional<HostFacts> host) {
    String id() {
        return status.id();
    }

    /** As a remedy, like {@link #diskSpaceRemedy}. */
    String diskLoadRemedy() {
        return host.map(hostFacts -> hostFacts.byHand().apply("iostat -x 1 10")
                        + "   # shows the disk load; requires the sysstat package")
                .orElse("check which other processes use the disk of " + id());
    }

    String diskSpaceRemedy() {
        return host.map(hostFacts -> hostFacts
                                .byHand()
                                .apply("du -axh " + hostFacts.fact("mount").orElse("/") + " | sort -h | tail")
                        + "   # shows the largest files and directories")
                .orElse("free disk space on " + id());
    }

    /** Whether its service is being started, and did not fail to start just before. */
    boolean isStarting() {
        return service.filter(status -> status.state() == ServiceState.STARTING).isPresent() && !isCrashLooping();
    }

    /** Whether systemd starts it again and again: it is between two starts, or in one of them. */
    boolean isCrashLooping() {
        boolean failedBefore = lastWords.isPresent()
                && host.flatMap(hostFacts -> hostFacts.number("NRestarts"))
                        .filter(restarts -> restarts > 0)
                        .isPresent();
        return service.filter(
                        status -> status.isAwaitingRestart() || status.state() == ServiceState.STARTING && failedBefore)
                .isPresent();
    }
}
