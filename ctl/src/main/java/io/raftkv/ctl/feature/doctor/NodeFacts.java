package io.raftkv.ctl.feature.doctor;

import static io.raftkv.ctl.base.remedy.ActionKind.FREE_SPACE;
import static io.raftkv.ctl.base.remedy.ActionKind.INSPECT;
import static io.raftkv.ctl.base.remedy.ActionKind.STOP_SERVICE;

import io.raftkv.api.node.ConfigResponse;
import io.raftkv.ctl.base.client.ExitReason;
import io.raftkv.ctl.base.client.MetricsSample;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.host.ServiceState;
import io.raftkv.ctl.base.host.ServiceStatus;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.base.remedy.Remedy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The data collected from one node. Any part may be missing if the node is down, its host is not in the inventory, or
 * the user lacks permission.
 *
 * @param metrics the current metrics
 * @param recent the difference between two metrics samples
 * @param exitMessage the exit reason of an agent that is not running
 */
record NodeFacts(
        NodeStatus status,
        Optional<MetricsSample> metrics,
        Optional<MetricsSample> recent,
        Optional<ConfigResponse> config,
        Optional<ServiceStatus> service,
        Optional<ExitReason> exitMessage,
        Optional<HostFacts> host) {
    String id() {
        return status.id();
    }

    /** Returns observations that do not affect the node's current health, but may explain or cause an outage. */
    List<String> remarks() {
        List<String> remarks = new ArrayList<>();
        host.filter(facts -> status.isUp() && facts.fact("UnitFileState").equals(Optional.of("disabled")))
                .ifPresent(facts -> remarks.add(id() + ": the service does not start at boot; to enable it: "
                        + facts.command("systemctl enable %s", facts.unit())));
        host.filter(facts -> status.isUp() && facts.isMasked())
                .ifPresent(facts -> remarks.add(id()
                        + ": the service is masked, so it cannot be restarted; to unmask it: "
                        + facts.command("systemctl unmask %s", facts.unit())));
        metrics.map(sample -> Instant.ofEpochSecond((long) sample.sum("raftkv_disk_failure_timestamp_seconds")))
                .map(exit -> Duration.between(exit, Instant.now()))
                .filter(age -> !age.isNegative() && age.toDays() == 0)
                .ifPresent(age -> remarks.add(id() + ": the agent exited " + HumanDuration.format(age)
                        + " ago because of a disk error: raftkvctl runbook show WalErrors"));
        return remarks;
    }

    /** Returns a warning if the node's data is missing, because a rebuild would fence data that is merely not mounted. */
    Optional<String> missingDataWarning() {
        return host.flatMap(facts -> facts.fact("no_member_data"))
                .map(
                        directory -> directory
                                + " has no member data; if the node's volume is not mounted, mount it and restart the service instead");
    }

    /** Returns a remedy that helps to find the source of the disk load. */
    Remedy diskLoadRemedy() {
        return host.map(facts -> INSPECT.run(facts.command("iostat -x 1 10"))
                        .comment("shows the disk load; requires the sysstat package"))
                .orElse(INSPECT.instruct("check which other processes use the disk of " + id()));
    }

    Remedy diskSpaceRemedy() {
        Optional<Long> holder = host.flatMap(facts -> facts.number("deleted_by"));
        if (holder.isPresent()) {
            return FREE_SPACE
                    .run(host.get().command("ps -o unit,args -p %s", holder.get()))
                    .labeled("free "
                            + HumanSize.format(
                                    512 * host.get().number("deleted_blocks").orElse(0L))
                            + " of disk space by restarting process " + holder.get()
                            + ", which holds a deleted file open; to identify it");
        }
        return host.map(facts -> FREE_SPACE
                        .run(facts.command(
                                "du -axh %s | sort -h | tail",
                                facts.fact("mount").orElse("/")))
                        .comment("shows the largest files and directories"))
                .orElse(FREE_SPACE.instruct("free disk space on " + id()));
    }

    Remedy disableService() {
        return host.map(facts -> STOP_SERVICE.run(facts.command("systemctl disable --now %s", facts.unit())))
                .orElse(STOP_SERVICE.run("systemctl disable --now raftkv").labeled("on the node's host"));
    }

    /** Returns whether the host has reported this fact. */
    boolean has(String fact) {
        return host.flatMap(facts -> facts.fact(fact)).isPresent();
    }

    /** Returns whether the service is starting and has not just failed to start. */
    boolean isStarting() {
        return service.filter(status -> status.state() == ServiceState.STARTING).isPresent() && !isRestarting();
    }

    /** Returns whether the agent has failed, and systemd is restarting it or waiting to do so. */
    boolean isRestarting() {
        boolean failedBefore = exitMessage.isPresent()
                && host.flatMap(hostFacts -> hostFacts.number("NRestarts"))
                        .filter(restarts -> restarts > 0)
                        .isPresent();
        return service.filter(
                        status -> status.isAwaitingRestart() || status.state() == ServiceState.STARTING && failedBefore)
                .isPresent();
    }
}
