package io.raftkv.ctl.feature.access;

import io.raftkv.api.access.AccessResponse;
import io.raftkv.api.access.InsecureRequestSummary;
import io.raftkv.api.access.SecurityGap;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.Table;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The clients that closing would lock out, as all nodes have seen them.
 *
 * @param clients the latest first; of each, the last kind of request
 * @param watchedMs by the node that started last
 */
record InsecureClients(List<InsecureRequestSummary> clients, long watchedMs) {
    /** For how long a node remembers a client. */
    static final Duration RETENTION = Duration.ofHours(48);

    /** A round goes on for a moment after its last restart, and only then does the context get a token. */
    private static final Duration PHASE_GRACE_PERIOD = Duration.ofSeconds(30);

    /** What the command asks before it logs in, when it is run again after a resumed round. */
    private static final Set<String> PRE_LOGIN_ROUTES = Set.of("GET /admin/config", "GET /admin/access", "GET /whoami");

    static InsecureClients of(ClusterSecurity cluster) {
        return of(Parallel.map(
                cluster.members().stream()
                        .filter(member -> member.securityMode().isLenient())
                        .toList(),
                member -> member.agent().access()));
    }

    static InsecureClients of(List<AccessResponse> responses) {
        long watched =
                responses.stream().mapToLong(AccessResponse::watchedMs).min().orElse(0);
        Map<List<Object>, InsecureRequestSummary> clients = new LinkedHashMap<>();
        responses.stream()
                .flatMap(response -> response.unprotected().stream())
                .filter(seen -> !isMigrationRequest(seen, watched))
                .sorted(Comparator.comparingLong(InsecureRequestSummary::agoMs))
                .forEach(seen -> clients.merge(
                        Arrays.asList(seen.address(), seen.lacks(), seen.program(), seen.token()),
                        seen,
                        (last, earlier) -> new InsecureRequestSummary(
                                last.address(),
                                last.lacks(),
                                last.route(),
                                last.program(),
                                last.token(),
                                last.count() + earlier.count(),
                                last.agoMs())));
        return new InsecureClients(List.copyOf(clients.values()), watched);
    }

    private static boolean isMigrationRequest(InsecureRequestSummary seen, long watchedMillis) {
        if (!AgentClient.USER_AGENT.equals(seen.program()) || seen.route() == null) {
            return false;
        }
        return PRE_LOGIN_ROUTES.contains(seen.route())
                || !seen.route().contains("/keys") && seen.agoMs() > watchedMillis - PHASE_GRACE_PERIOD.toMillis();
    }

    /** For how long it is known that none came. */
    Duration quietPeriod() {
        return Duration.ofMillis(
                clients.isEmpty()
                        ? watchedMs
                        : Math.min(watchedMs, clients.get(0).agoMs()));
    }

    /** Names of the tokens and JWTs that anybody on the network could read. */
    List<String> exposedTokens() {
        return clients.stream()
                .map(InsecureRequestSummary::token)
                .filter(Objects::nonNull)
                .distinct()
                .sorted()
                .toList();
    }

    CommandReport addTo(CommandReport report) {
        if (clients.isEmpty()) {
            return report.line(
                    "no client has connected without TLS or a token in the last ", HumanDuration.format(quietPeriod()));
        }
        Table table = Table.withHeadings("CLIENT", "LAST SEEN", "PROBLEM", "REQUEST", "USER AGENT");
        for (InsecureRequestSummary client : clients) {
            table.row(
                    client.address(),
                    HumanDuration.format(Duration.ofMillis(client.agoMs())) + " ago",
                    client.lacks().stream().map(InsecureClients::describe).collect(Collectors.joining(", "))
                            + (client.token() == null ? "" : ", token " + client.token()),
                    Objects.requireNonNullElse(client.route(), "-"),
                    Objects.requireNonNullElse(client.program(), "-"));
        }
        report.line("securing the cluster would lock these clients out:").table(table);
        exposedTokens()
                .forEach(name -> report.line(
                        "token ", name, " was sent over the network in plaintext: raftkvctl token rotate ", name));
        return report;
    }

    private static String describe(SecurityGap securityGap) {
        return switch (securityGap) {
            case TLS -> "no TLS";
            case CREDENTIALS -> "no valid token";
            case HANDSHAKE -> "a failed TLS handshake";
        };
    }
}
