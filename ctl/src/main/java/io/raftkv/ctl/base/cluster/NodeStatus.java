package io.raftkv.ctl.base.cluster;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.Quorum;
import io.raftkv.ctl.base.client.RejoinAdvice;
import io.raftkv.ctl.base.client.RequestSender;
import io.raftkv.ctl.base.output.CtlException;
import java.util.List;

/**
 * One member, or one agent that should be one. A figure that nobody told is {@code null}.
 *
 * @param bootId of its process: another one after each start
 * @param draining whether it is taken out of service; it votes and replicates all the same
 * @param votes whether it is a voter whose vote the cluster can have now: see {@link StatusCollector}
 * @param answersLeader in the leader's own words, whoever else reaches it; where no leader tells, whether it
 *     answers at all
 * @param role {@code leader}, {@code follower}, {@code learner}, {@code candidate} or {@code -}
 * @param state {@code up}, {@code drained}, {@code degraded}, {@code down}, or what the leader says of a change
 *     under way
 * @param lag applied entries behind the leader
 * @param problems why it is not simply up
 * @param refusal why it answered nothing, or kept its figures to itself; {@code null} if it told them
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
    /** A greater {@code lag} is a finding. */
    public static final long LAG_WARNING = 1_000;
    /** So is a disk that is this full. */
    public static final int DISK_WARNING_PERCENT = 85;

    public NodeStatus {
        problems = List.copyOf(problems);
    }

    /** The problems for people. */
    @JsonProperty("reasons")
    public List<String> reasons() {
        return problems.stream().map(HealthProblem::text).toList();
    }

    /** Whether it says itself that its cluster is no longer this one. */
    boolean isOut() {
        return problems.stream().anyMatch(RejoinAdvice::isNeeded);
    }

    @JsonIgnore
    public boolean isDraining() {
        return Boolean.TRUE.equals(draining);
    }

    public boolean isUp() {
        return !state.equals("down");
    }

    /** Whether its process takes connections and does not answer. */
    @JsonIgnore
    public boolean isHung() {
        return !isUp() && refusal != null && RequestSender.isResponseTimeout(refusal);
    }

    /** Whether the leader says that it is joining, or about to get its vote. */
    @JsonIgnore
    public boolean isChanging() {
        return state.equals("joining") || state.equals("promoting");
    }

    boolean leads() {
        return isUp() && role.equals("leader");
    }

    /** Whether it says itself that it hears no leader, though there may be one. */
    boolean lacksLeader() {
        return problems.stream().anyMatch(problem -> problem.code().equals(HealthProblem.NO_LEADER));
    }

    /** Whether it is a voter in the configuration; one that is down or fenced is, too. */
    @JsonIgnore
    public boolean isVoter() {
        return "Voter".equals(suffrage);
    }

    /** Whether it is in the configuration, with or without a vote. */
    @JsonIgnore
    public boolean isMember() {
        return suffrage != null;
    }

    /**
     * Whether it counts while another voter is stopped, restarted, drained or upgraded: it votes, and is at most
     * {@link Quorum#LAG_MAX} entries behind.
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
     * Whether it counts when another voter is removed: the new configuration needs a majority that answers the
     * leader.
     */
    @JsonIgnore
    public boolean isAnsweringVoter() {
        return isVoter() && answersLeader;
    }
}
