package io.raftkv.ctl.feature.restore.run;

import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.output.CommandReport;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** A token that a cluster had after a restore. */
public record RestoredToken(String name, List<Grant> grants, boolean revoked) {
    public static final Comparator<RestoredToken> ADMINS_FIRST =
            Comparator.comparing((RestoredToken token) -> !token.grantsAdmin()).thenComparing(RestoredToken::name);

    /** Lists the cluster's tokens, administrators first.  */
    public static List<RestoredToken> list(AgentClient client) {
        // A copy of the client has not seen the previous epoch, so it accepts responses from the new one.
        return client.withTimeout(client.timeout()).tokens(false).tokens().stream()
                .map(token -> new RestoredToken(token.name(), token.grants(), false))
                .sorted(ADMINS_FIRST)
                .toList();
    }

    public boolean grantsAdmin() {
        return grants.contains(Grant.of(Role.ADMIN));
    }

    public static void addTo(CommandReport report, List<RestoredToken> tokens) {
        tokens.forEach(token -> report.line(
                token.revoked ? "  revoked token  " : "  active token   ",
                token.name,
                "  ",
                token.grants.stream().map(Grant::describe).collect(Collectors.joining(", "))));
    }
}
