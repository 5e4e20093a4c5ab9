package io.raftkv.ctl.feature.access;

import io.raftkv.api.access.InsecureRequestSummary;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.service.credentials.SecurityMode;
import io.raftkv.ctl.service.credentials.SecurityStage;
import java.util.ArrayList;
import java.util.List;

/** Builds the status report that the {@code access} subcommands share. */
final class AccessStatusFormatter {
    private AccessStatusFormatter() {}

    /**
     * The structured output of the access commands.
     *
     * @param state {@code open}, {@code changing}, {@code closed}, or {@code partly closed}
     */
    private record Access(
            String cluster,
            String state,
            List<NodeAccess> nodes,
            List<String> silent,
            List<InsecureRequestSummary> unprotected,
            long watchedMs) {}

    private record NodeAccess(String id, SecurityStage http, SecurityStage raft, SecurityStage tokens) {}

    /** Builds the final report of every subcommand except {@code rotate}. */
    static CommandReport of(ClusterSecurity cluster, InsecureClients insecureClients) {
        String name = cluster.name();
        List<SecurityMode> all = cluster.securityModes();
        String state = state(all);
        List<NodeAccess> nodes = new ArrayList<>();
        Table table = Table.withHeadings("NODE", "HTTP PORT", "RAFT PORT", "TOKEN");
        for (MemberSecurity member : cluster.members()) {
            SecurityMode mode = member.securityMode();
            nodes.add(new NodeAccess(member.id(), mode.http(), mode.raft(), mode.tokens()));
            String raft = mode.raft() == null ? "-" : describePort(mode.raft());
            table.row(member.id(), describePort(mode.http()), raft, describeTokens(mode.tokens()));
        }
        cluster.silent().forEach(id -> table.row(id, "unreachable", "", ""));
        Access access = new Access(
                name, state, nodes, cluster.silent(), insecureClients.clients(), insecureClients.watchedMs());
        CommandReport report = CommandReport.of("Access", access)
                .name(state)
                .line(name, " is ", describeState(state))
                .table(table);
        return all.stream().anyMatch(SecurityMode::isLenient) ? insecureClients.addTo(report) : report;
    }

    private static String state(List<SecurityMode> nodes) {
        List<SecurityStage> stages =
                nodes.stream().flatMap(SecurityMode::stages).distinct().toList();
        if (stages.contains(SecurityStage.ABLE) || stages.contains(SecurityStage.CHANGING)) {
            return "changing";
        }
        return stages.size() == 1 ? stages.get(0).word() : "partly closed";
    }

    private static String describeState(String state) {
        return switch (state) {
            case "open" -> "unsecured: any client that can connect can read and change everything";
            case "closed" -> "secured: both ports require TLS, and clients need a token";
            case "changing" -> "migrating and not secured yet";
            default -> "partly secured";
        };
    }

    private static String describePort(SecurityStage port) {
        return switch (port) {
            case OPEN -> "no TLS";
            case ABLE -> "TLS optional, outbound plaintext";
            case CHANGING -> "TLS optional, outbound TLS";
            case CLOSED -> "TLS required";
        };
    }

    private static String describeTokens(SecurityStage tokens) {
        return switch (tokens) {
            case OPEN -> "ignored";
            case ABLE, CHANGING -> "optional";
            case CLOSED -> "required";
        };
    }
}
