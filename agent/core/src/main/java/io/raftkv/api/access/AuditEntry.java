package io.raftkv.api.access;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;

/**
 * One line of an agent's audit log, recording a request, its caller and its outcome. Never contains keys, values or
 * secrets.
 *
 * @param v the format version
 * @param time the time of the response, as ISO 8601 in UTC
 * @param node the node that wrote the line
 * @param principal the owner of the credentials, or {@code anonymous} if there were none
 * @param operator the caller's self-reported name; unverified and informational only
 * @param address the connection's remote address
 * @param forwardedBy the node that forwarded the request, and is therefore the remote peer; unverified
 * @param forwardedFor the client address reported by the forwarding node; unverified
 * @param forwarded whether this node forwarded the request, in which case the leader also logs it with the same
 *     {@code requestId}
 * @param action the route, e.g. {@code POST /cluster/remove}
 * @param target the objects that the request names, e.g. {@code node_id}, or an {@link AuditSummary}
 * @param lease the operation lease that the caller specified, along with {@code operation}
 * @param status the HTTP status of the response
 * @param code the error code; absent on success
 * @param suppressed the number of similar rejections just before this one that rate limiting kept out of the log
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

    /** Returns the address of the client, even if another node forwarded the request. */
    public String clientAddress() {
        return forwardedFor != null ? forwardedFor : address;
    }

    /** Returns whether this request writes or deletes a cluster record whose name starts with the prefix. */
    public boolean changesRecord(String prefix) {
        return ("PUT /admin/records".equals(action) || "DELETE /admin/records".equals(action))
                && target != null
                && target.getOrDefault("name", "").startsWith(prefix);
    }

    /** Returns whether this request records an operation's progress, which {@code raftkvctl} does at every step. */
    public boolean recordsProgress() {
        return changesRecord("operation/");
    }
}
