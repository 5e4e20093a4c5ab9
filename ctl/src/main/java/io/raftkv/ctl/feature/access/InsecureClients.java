package io.raftkv.ctl.feature.access;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.access.AccessResponse;
import io.raftkv.api.access.InsecureRequestSummary;
import io.raftkv.api.access.SecurityGap;
import io.raftkv.ctl.base.client.UserAgent;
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
 * The clients that securing the cluster would lock out, merged from all nodes.
 *
 * @param clients the clients, most recent first, each with its last request type
 * @param watchedMs how long the most recently started node has been tracking clients
 */
record InsecureClients(List<InsecureRequestSummary> clients, long watchedMs) {
    /** The time for which a node retains a client's record. */
    static final Duration RETENTION = Duration.ofHours(48);

    /** A phase continues briefly after its last restart, and the context gets a token only after that. */
    private static final Duration PHASE_GRACE_PERIOD = Duration.ofSeconds(30);

    /** The requests that the command sends before logging in, when it is rerun after a resumed phase. */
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
        if (!UserAgent.VALUE.equals(seen.program()) || seen.route() == null) {
            return false;
        }
        return PRE_LOGIN_ROUTES.contains(seen.route())
                || !seen.route().contains("/keys") && seen.agoMs() > watchedMillis - PHASE_GRACE_PERIOD.toMillis();
    }

    /** Returns how long the cluster is known to have had no insecure client. */
    Duration quietPeriod() {
        return Duration.ofMillis(
                clients.isEmpty()
                        ? watchedMs
                        : Math.min(watchedMs, clients.get(0).agoMs()));
    }

    /** Returns the names of the tokens and JWTs that were sent in plaintext. */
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
                    HumanDuration.formatMillis(client.agoMs()) + " ago",
                    client.lacks().stream().map(InsecureClients::describe).collect(Collectors.joining(", "))
                            + (client.token() == null ? "" : ", token " + client.token()),
                    Objects.requireNonNullElse(client.route(), "-"),
                    Objects.requireNonNullElse(client.program(), "-"));
        }
        report.line("securing the cluster would lock these clients out:").table(table);
        exposedTokens()
                .forEach(name -> report.line(
                        "token ",
                        name,
                        command(" was sent over the network in plaintext: raftkvctl token rotate %s", name)));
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
