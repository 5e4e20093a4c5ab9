package io.raftkv.api.access;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;

/**
 * One line of an agent's audit trail: what it was asked to do, by whom, and how it ended. Never contains keys,
 * values or secrets.
 *
 * @param v version of the format
 * @param time of the answer, ISO 8601 in UTC
 * @param node that writes the line
 * @param principal the owner of the credentials, {@code anonymous} without credentials
 * @param operator who the caller says it is; only a claim, for people
 * @param address of the caller's end of the connection
 * @param forwardedBy the node that forwarded the request, and so is that other end; a claim
 * @param forwardedFor the client address that this node reported; a claim
 * @param forwarded whether this node forwarded the request; the leader then has a line too, with the same {@code
 *     requestId}
 * @param action the route, e.g. {@code POST /cluster/remove}
 * @param target what the request names, e.g. {@code node_id}
 * @param lease and {@code operation}: that the caller names
 * @param status of the answer
 * @param code of the error, absent when there was none
 * @param suppressed number of similar refusals just before this one that were not written, because there were too
 *     many
 */
public record AuditEntry(
        int v,
        String time,
        String node,
        String requestId,
        String principal,
        String operator,
        String address,
        String forwardedBy,
        String forwardedFor,
        Boolean forwarded,
        String action,
        Map<String, String> target,
        Long lease,
        String operation,
        int status,
        String code,
        @JsonProperty("duration_ms") double durationMillis,
        Integer suppressed) {
    public static final int VERSION = 1;
}
