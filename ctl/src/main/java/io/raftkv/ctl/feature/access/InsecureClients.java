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
    static final Duration KEPT = Duration.ofHours(48);

    /** A round goes on for a moment after its last restart, and only then does the context get a token. */
    private static final Duration END_OF_ROUND = Duration.ofSeconds(30);

    /** What the command asks before it logs in, when it is run again after a resumed round. */
    private static final Set<String> FIRST_LOOK = Set.of("GET /admin/config", "GET /admin/access", "GET /whoami");

    static InsecureClients of(ClusterSecurity cluster) {
        return of(Parallel.each(
                cluster.members().stream()
                        .filter(member -> member.protection().isLenient())
                        .toList(),
                member -> member.agent().access()));
    }

    static InsecureClients of(List<AccessResponse> answers) {
        long watched =
                answers.stream().mapToLong(AccessResponse::watchedMs).min().orElse(0);
        Map<List<Object>, InsecureRequestSummary> clients = new LinkedHashMap<>();
        answers.stream()
                .flatMap(answer -> answer.unprotected().stream())
                .filter(seen -> !isOfTheRound(seen, watched))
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

    private static boolean isOfTheRound(InsecureRequestSummary seen, long watchedMillis) {
        if (!AgentClient.PROGRAM.equals(seen.program()) || seen.route() == null) {
            return false;
        }
        return FIRST_LOOK.contains(seen.route())
                || !seen.route().contains("/keys") && seen.agoMs() > watchedMillis - END_OF_ROUND.toMillis();
    }

    /** For how long it is known that none came. */
    Duration quiet() {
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
                    "no client has connected without TLS or a token in the last ", HumanDuration.of(quiet()));
        }
        Table table = Table.withHeadings("CLIENT", "LAST SEEN", "PROBLEM", "REQUEST", "USER AGENT");
        for (InsecureRequestSummary client : clients) {
            table.row(
                    client.address(),
                    HumanDuration.of(Duration.ofMillis(client.agoMs())) + " ago",
                    client.lacks().stream().map(InsecureClients::words).collect(Collectors.joining(", "))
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

    private static String words(SecurityGap lack) {
        return switch (lack) {
            case TLS -> "no TLS";
            case CREDENTIALS -> "no valid token";
            case HANDSHAKE -> "a failed TLS handshake";
        };
    }
}
