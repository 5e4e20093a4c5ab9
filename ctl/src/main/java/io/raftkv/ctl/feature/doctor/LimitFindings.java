package io.raftkv.ctl.feature.doctor;

import static io.raftkv.ctl.base.remedy.ActionKind.MANUAL;

import io.raftkv.api.usage.ClientUsage;
import io.raftkv.api.usage.LimitKind;
import io.raftkv.api.usage.ReachedLimit;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.HumanSize;
import java.time.Duration;
import java.util.StringJoiner;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/** Describes a limit that a node has reached. */
final class LimitFindings {
    private static final String SEND_FEWER = "make the client send fewer requests at once";
    private static final String MORE_MEMORY = ", or raise limits.memory";

    private record Wording(String limit, String remedy) {}

    private LimitFindings() {}

    static DoctorFinding of(String node, ReachedLimit reached) {
        Wording wording = Stream.of(LimitKind.values())
                .filter(kind -> kind.label().equals(reached.limit()))
                .findFirst()
                .map(LimitFindings::wording)
                .orElse(new Wording(reached.limit(), "reduce the client's load"));
        boolean connections = reached.limit().endsWith(LimitKind.CONNECTIONS.label())
                || reached.limit().equals(LimitKind.WATCH_MEMORY.label());
        LongFunction<String> amount = reached.limit().endsWith("_memory") ? HumanSize::format : Long::toString;
        StringJoiner effects = new StringJoiner(", ");
        if (reached.rejected() > 0) {
            effects.add((connections ? "connections closed: " : "requests rejected: ") + reached.rejected());
        }
        if (reached.delayed() > 0) {
            effects.add("requests delayed: " + reached.delayed());
        }
        ClientUsage top = reached.topClient();
        return DoctorFinding.warning(
                        reached.limit().equals(LimitKind.CONNECTIONS.label())
                                ? FindingCode.CONNECTION_LIMIT
                                : FindingCode.CLIENT_LIMIT,
                        node,
                        "the limit of " + amount.apply(reached.max()) + " " + wording.limit() + " was last reached "
                                + HumanDuration.format(Duration.ofSeconds(reached.agoMs() / 1000)) + " ago; "
                                + top.describe() + " had the highest demand, " + amount.apply(top.amount()),
                        effects.toString(),
                        MANUAL.instruct(wording.remedy()))
                .about(reached.limit());
    }

    private static Wording wording(LimitKind kind) {
        return switch (kind) {
            case CONNECTIONS ->
                new Wording(
                        "connections", "restart the client if it leaks connections, or raise limits.max_connections");
            case ETCD_CONNECTIONS ->
                new Wording(
                        "etcd connections",
                        "restart the client if it leaks connections, or raise limits.memory, watch.max_streams and the open-file limit");
            case REQUEST_RATE -> new Wording("requests per second", "slow the client down, or raise limits.rate_limit");
            case REQUESTS ->
                new Wording("concurrent requests", SEND_FEWER + ", or raise limits.max_connections (up to 4096)");
            case LOGINS -> new Wording("concurrent etcd logins", "make the client reuse its connection and its token");
            case WATCHES ->
                new Wording("watches", "restart the client if it leaks watches, or raise watch.max_streams");
            case RENEWAL_STREAMS ->
                new Wording(
                        "lease renewal streams", "restart the client if it leaks streams, or raise watch.max_streams");
            case SESSIONS -> new Wording("sessions", "make the client close or share its sessions");
            case LIST_THREADS ->
                new Wording("concurrent lists", "make the client list fewer keys, or use a watch instead");
            case REQUEST_MEMORY ->
                new Wording("for request bodies", "make the client send fewer large values at once" + MORE_MEMORY);
            case RESPONSE_MEMORY ->
                new Wording(
                        "for unread responses",
                        "restart the client if it has stopped reading; otherwise, make it request less at once"
                                + MORE_MEMORY);
            case WATCH_MEMORY ->
                new Wording(
                        "for unread watch events",
                        "restart the client if it has stopped reading its watches" + MORE_MEMORY);
            case QUEUE_MEMORY -> new Wording("for queued etcd requests", SEND_FEWER + MORE_MEMORY);
        };
    }
}
