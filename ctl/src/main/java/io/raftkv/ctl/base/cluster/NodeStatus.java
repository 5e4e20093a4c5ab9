package io.raftkv.ctl.base.cluster;

import static io.raftkv.util.ShellCommand.command;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.Quorum;
import io.raftkv.ctl.base.client.ClusterTag;
import io.raftkv.ctl.base.client.RejoinAdvice;
import io.raftkv.ctl.base.client.RequestSender;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The status of a member, or of an agent that is expected to be a member. Values that were not reported are
 * {@code null}.
 *
 * @param bootId the process's boot ID, which changes with each start
 * @param draining whether the node is out of service; it still votes and replicates
 * @param votes whether the node is a voter that can currently vote; see {@link ClusterStatusAssembler}
 * @param answersLeader whether the leader reports the node as reachable or, if no leader reports, whether the node
 *     responds at all
 * @param role {@code leader}, {@code follower}, {@code learner}, {@code candidate} or {@code -}
 * @param state {@code up}, {@code drained}, {@code degraded}, {@code down}, {@code no member}, {@code waiting} (for a
 *     quorum), or a membership change in progress as reported by the leader
 * @param lag the number of applied entries by which the node trails the leader
 * @param problems the reasons that the node is not healthy
 * @param refusal the reason that the node did not respond or denied access to its stats, or {@code null} if it returned
 *     them
 */
public record NodeStatus(
        String id,
        String role,
        String suffrage,
        String state,
        String version,
        Long appliedIndex,
        Long lag,
        Long walBytes,
        Integer walSegments,
        Integer diskUsedPercent,
        Long diskFreeBytes,
        Long diskReserveBytes,
        Long keyCount,
        Long snapshotIndex,
        Long uptimeSeconds,
        String bootId,
        Boolean draining,
        boolean votes,
        boolean answersLeader,
        String address,
        String http,
        String cluster,
        List<HealthProblem> problems,
        @JsonIgnore CtlException refusal) {
    /** A {@code lag} above this value is reported as a finding. */
    public static final long LAG_WARNING = 1_000;
    /** Disk usage at or above this percentage is reported as a finding. */
    public static final int DISK_WARNING_PERCENT = 85;

    /** The problem of an agent that is a cluster of its own, although it is expected to be one of several nodes. */
    static final String STANDALONE = "STANDALONE";

    static final String TIMED_OUT = "did not respond within ";

    public NodeStatus {
        problems = List.copyOf(problems);
    }

    /** Returns the problems in human-readable form. */
    @JsonProperty("reasons")
    public List<String> reasons() {
        return problems.stream().map(HealthProblem::text).toList();
    }

    /** Returns whether the node reports a problem with this {@link HealthProblem} code. */
    public boolean reports(String code) {
        return problems.stream().anyMatch(problem -> problem.code().equals(code));
    }

    /**
     * Rejects work that would block on a stalled disk. That includes stopping the agent, because a process cannot exit
     * during a blocked write.
     *
     * @param alternative the remedy if the disk does not recover
     */
    public void requireResponsiveDisk(String alternative) {
        if (reports(HealthProblem.DISK_STALLED)) {
            throw CtlException.refused(
                    id + " has a stalled disk, which would block this command",
                    "check the disk on its host with dmesg and iostat -x 1 10; if it does not recover, " + alternative);
        }
    }

    /** Like {@link #requireResponsiveDisk(String)}, in a cluster that can replace the node. */
    public void requireResponsiveDisk() {
        requireResponsiveDisk(command("replace the node: raftkvctl replace %s NEW_ID HOST", id));
    }

    /** Returns whether the node is a reachable member that can receive, store and apply new log entries. */
    public boolean replicates() {
        return isMember()
                && isUp()
                && answersLeader
                && !lacksLeader()
                && !isOut()
                && !reports(HealthProblem.DISK_STALLED);
    }

    /** Returns the node's epoch, or 0 if it has reported none. */
    public long epoch() {
        return Optional.ofNullable(cluster)
                .flatMap(ClusterTag::parse)
                .map(ClusterTag::epoch)
                .orElse(0L);
    }

    /** Returns whether the node reports that it no longer belongs to this cluster. */
    boolean isOut() {
        return problems.stream().anyMatch(RejoinAdvice::isNeeded);
    }

    @JsonIgnore
    public boolean isStandalone() {
        return reports(STANDALONE);
    }

    /** Describes a node that is a cluster of its own, as the predicate of a sentence. */
    public String describeOwnStore() {
        return "serves a store of its own"
                + (keyCount == null ? "" : " with " + keyCount + (keyCount == 1 ? " key" : " keys"))
                + " instead of the cluster's data, as a host does after a reinstallation";
    }

    @JsonIgnore
    public boolean isDraining() {
        return Boolean.TRUE.equals(draining);
    }

    public boolean isUp() {
        return !state.equals("down");
    }

    /** Describes a node that is not up, as the predicate of a sentence. A node that timed out may still be running. */
    public String describeOutage() {
        return problems.stream()
                .map(HealthProblem::message)
                .filter(message -> message.startsWith(TIMED_OUT))
                .findFirst()
                .orElse("is down");
    }

    @JsonIgnore
    public boolean isBelowDiskReserve() {
        return diskFreeBytes != null && diskFreeBytes < diskReserveBytes;
    }

    /** Returns whether less than twice the reserve is free, at which point the node stops keeping its WAL for backups. */
    public boolean lacksDiskHeadroom() {
        return diskFreeBytes != null && diskFreeBytes / 2 < diskReserveBytes;
    }

    public boolean hasTimedOut() {
        return describeOutage().startsWith(TIMED_OUT);
    }

    /** Returns false for an agent that is known only by its URL. */
    public boolean hasId() {
        return !id.equals(http);
    }

    /** Returns whether a server responded, but with an unusable certificate or with an error that has its own remedy. */
    public boolean hasRejectedProbe() {
        return refusal != null
                && (RequestSender.isCertificateRejected(refusal)
                        || (!(refusal.getCause() instanceof IOException)
                                && refusal.remedy().isPresent()));
    }

    /** Returns whether the host neither completed nor refused the connection. */
    @JsonIgnore
    public boolean isHostSilent() {
        return (hasTimedOut() && !isHung())
                || Stream.<Throwable>iterate(refusal, Objects::nonNull, Throwable::getCause)
                        .anyMatch(cause ->
                                cause instanceof NoRouteToHostException || cause instanceof UnknownHostException);
    }

    /** Returns whether the node accepts connections but does not respond. */
    @JsonIgnore
    public boolean isHung() {
        return !isUp() && refusal != null && RequestSender.isResponseTimeout(refusal);
    }

    /** Returns whether the leader reports that the node is joining or being promoted. */
    @JsonIgnore
    public boolean isChanging() {
        return state.equals("joining") || state.equals("promoting");
    }

    boolean leads() {
        return isUp() && role.equals("leader");
    }

    /** Returns whether the node reports that it has no contact with a leader, even if one exists. */
    public boolean lacksLeader() {
        return reports(HealthProblem.NO_LEADER);
    }

    /** Returns whether the node is configured as a voter, even if it is down or fenced. */
    @JsonIgnore
    public boolean isVoter() {
        return "Voter".equals(suffrage);
    }

    /** Returns whether the node is configured as a voter or nonvoter. */
    @JsonIgnore
    public boolean isMember() {
        return suffrage != null;
    }

    /**
     * Returns whether the node counts toward quorum while another voter is stopped, restarted, drained or upgraded. It
     * must vote and be at most {@link Quorum#LAG_MAX} entries behind.
     */
    @JsonIgnore
    public boolean isAble() {
        return votes && (leads() || isCaughtUp());
    }

    @JsonIgnore
    public boolean isCaughtUp() {
        return lag != null && lag <= Quorum.LAG_MAX;
    }

    /**
     * Returns whether the node counts toward quorum when another voter is removed. The new configuration needs a
     * majority that responds to the leader and can write to disk.
     */
    @JsonIgnore
    public boolean isAnsweringVoter() {
        return isVoter() && answersLeader && !reports(HealthProblem.DISK_STALLED);
    }
}
