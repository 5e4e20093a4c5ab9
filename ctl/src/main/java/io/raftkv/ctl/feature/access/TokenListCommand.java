package io.raftkv.ctl.feature.access;

import io.raftkv.api.ExitCode;
import io.raftkv.api.access.JwtRevocation;
import io.raftkv.api.access.StoredToken;
import io.raftkv.api.access.TokensResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.OutputFormat;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.credentials.TokenPropagationStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;

/** Implements {@code raftkvctl token list}, which shows each token's permissions, expiry and last use. */
@Command(
        name = "list",
        description = {
            "List tokens with their permissions, expiration time and last use.",
            "Each node tracks token use in memory, so a restarted node no longer reports earlier uses.",
            "Exits with code 3 if a node does not report its uses."
        },
        footer = {"raftkvctl token list"})
final class TokenListCommand extends CtlCommand {
    private static final Duration EXPIRY_WARNING = Duration.ofDays(14);

    /**
     * The merged token list.
     *
     * @param usesKnownSinceMs the start of usage tracking; a token with no last use has not been used since this time
     * @param certificateTokens the names of the tokens that use a client certificate instead of a secret
     */
    private record Tokens(
            List<StoredToken> tokens,
            List<JwtRevocation> revokedJwts,
            long usesKnownSinceMs,
            List<String> certificateTokens) {}

    @Override
    protected ExitCode run(Invocation invocation) {
        List<TokensResponse> responses =
                new ArrayList<>(List.of(invocation.client().tokens(true)));
        Map<String, Optional<AgentClient>> nodes =
                TokenPropagationStatus.nodes(invocation.context(), invocation.client());
        Parallel.map(nodes.keySet(), id -> nodes.get(id).flatMap(node -> response(invocation, id, node)))
                .forEach(response -> response.ifPresent(responses::add));
        Tokens all = merge(responses);
        Table table = Table.withHeadings("NAME", "PERMISSIONS", "EXPIRES", "LAST USED", "CREATED BY");
        for (StoredToken token : all.tokens()) {
            table.row(
                    token.name(),
                    GrantFormat.describe(token.grants()),
                    all.certificateTokens().contains(token.name()) && token.expiresMs() == null
                            ? Cell.of("with its certificate")
                            : expiryCell(token),
                    token.lastUsedMs() == null
                            ? describeUnused(token, all.usesKnownSinceMs())
                            : TokenExpiryOption.formatExpiry(token.lastUsedMs()),
                    token.createdBy());
        }
        CommandReport report = CommandReport.of("TokenList", all).table(table, "there are no tokens");
        all.revokedJwts()
                .forEach(jwtRevocation -> report.line(
                        "JWTs for ",
                        jwtRevocation.name(),
                        " are revoked, unless issued after ",
                        TokenExpiryOption.formatExpiry(jwtRevocation.beforeMs())));
        invocation.print(
                report.names(all.tokens().stream().map(StoredToken::name).toList()));
        boolean lacksUses =
                responses.size() <= nodes.size() && invocation.output().format() != OutputFormat.NAME;
        return lacksUses ? ExitCode.PARTIAL : ExitCode.OK;
    }

    private static Optional<TokensResponse> response(Invocation invocation, String id, AgentClient node) {
        try {
            return Optional.of(node.tokens(true));
        } catch (CtlException e) {
            invocation.warn("cannot get token usage from " + id + ": " + e.getMessage());
            return Optional.empty();
        }
    }

    /** Merges the responses, taking the tokens from the most up-to-date node and the latest use from any node. */
    private static Tokens merge(List<TokensResponse> responses) {
        Map<String, Long> lastUsed = new HashMap<>();
        responses.stream()
                .flatMap(response -> response.tokens().stream())
                .filter(token -> token.lastUsedMs() != null)
                .forEach(token -> lastUsed.merge(token.name(), token.lastUsedMs(), Math::max));
        TokensResponse newest = responses.stream()
                .max(Comparator.comparingLong(TokensResponse::revision))
                .orElseThrow();
        return new Tokens(
                newest.tokens().stream()
                        .map(token -> token.forResponse(false, lastUsed.get(token.name())))
                        .toList(),
                newest.denied(),
                responses.stream().mapToLong(TokensResponse::sinceMs).max().orElseThrow(),
                newest.tokens().stream()
                        .filter(StoredToken::usesCertificate)
                        .map(StoredToken::name)
                        .toList());
    }

    private static String describeUnused(StoredToken token, long knownSinceMillis) {
        return token.createdMs() >= knownSinceMillis
                ? "never"
                : "not since " + TokenExpiryOption.formatExpiry(knownSinceMillis);
    }

    private static Cell expiryCell(StoredToken token) {
        long remainingMillis =
                token.expiresMs() == null ? Long.MAX_VALUE : token.expiresMs() - System.currentTimeMillis();
        String shown = TokenExpiryOption.formatExpiry(token.expiresMs());
        if (remainingMillis <= 0) {
            return Cell.of("expired " + shown, TextStyle.BAD);
        }
        return remainingMillis < EXPIRY_WARNING.toMillis() ? Cell.of(shown, TextStyle.WARNING) : Cell.of(shown);
    }
}
