package io.raftkv.ctl.access;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Role;
import io.raftkv.api.TokenApi.CreateRequest;
import io.raftkv.api.TokenApi.Grant;
import io.raftkv.api.TokenApi.RotateRequest;
import io.raftkv.api.TokenApi.Token;
import io.raftkv.api.TokenApi.WhoAmI;
import io.raftkv.api.TokenSecret;
import io.raftkv.ctl.cli.BearerToken;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.GlobalOptions;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.NodeArgument;
import io.raftkv.ctl.client.AgentClient;
import io.raftkv.ctl.client.AgentException;
import io.raftkv.ctl.context.Context;
import io.raftkv.ctl.context.ContextFile;
import io.raftkv.ctl.hosts.Software;
import io.raftkv.ctl.journal.Operator;
import io.raftkv.ctl.output.CtlException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code raftkvctl login}. */
@Command(
        name = "login",
        description = {
            "Store a token for this context, so that later commands need no option for it.",
            "It is read from --token-file, from the standard input, or asked for without being shown. --ca, --cert and --key"
                    + " are stored with it.",
            "With --host you need none: whoever is root on a node's host gets an administrator's token for 30 days, also when"
                    + " all others are lost."
        })
public final class LoginCommand extends CtlCommand {
    private static final Duration PERSONAL = Duration.ofDays(30);
    /** Of the JWT, which is all there is while no leader can store a token. */
    private static final Duration MEANWHILE = Duration.ofHours(12);

    private static final Set<ErrorCode> NO_TOKENS_NOW =
            Set.of(ErrorCode.NO_LEADER, ErrorCode.NOT_READY, ErrorCode.CONFLICT);
    private static final List<Grant> ADMIN = List.of(Grant.of(Role.ADMIN));
    private static final int TOKEN_BYTES_MAX = 8192;
    private static final int NAME_CHARS_MAX = 64;

    @Option(names = "--host", paramLabel = "NODE", description = "Get a token through the host of this node, over ssh.")
    private String node;

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        Context stored = stored(invocation);
        ContextFile contexts = invocation.contextStore().writable();
        Path file = contexts.path().toAbsolutePath().resolveSibling("tokens").resolve(stored.name());
        String token = node == null ? given(invocation) : signedOnHost(invocation);
        try (AgentClient agents = AgentClient.of(invocation.context(), Optional.of(token), invocation.timeout())) {
            WhoAmI who = agents.whoAmI();
            if (who.isAnybody()) {
                invocation.print(WhoAmICommand.report(invocation, who).line("nothing was stored"));
                return ExitCode.OK;
            }
            Files.createDirectories(file.getParent());
            Optional<WhoAmI> personal =
                    node == null ? Optional.empty() : storePersonal(invocation, agents, who.name(), file);
            if (personal.isEmpty()) {
                try (SecretFile secret = SecretFile.prepare(file, token)) {
                    secret.putInPlace();
                }
            }
            contexts.with(stored.withTokenFile(file)
                            .withTls(invocation.context().tls().absolute()))
                    .save();
            invocation.print(
                    WhoAmICommand.report(invocation, personal.orElse(who)).line("the token is in ", file));
        }
        return ExitCode.OK;
    }

    private static Context stored(Invocation invocation) {
        String name = invocation.context().name();
        return invocation.contextStore().contexts().stream()
                .filter(context -> context.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new CtlException(
                        ExitCode.USAGE,
                        "a token is stored for a context, and none is chosen",
                        "raftkvctl context add NAME --endpoints URL"));
    }

    private static String given(Invocation invocation) throws IOException {
        Optional<Path> file = invocation.givenOptions().givenTokenFile();
        if (file.isPresent()) {
            return GlobalOptions.readToken(file.get());
        }
        String text;
        if (!invocation.output().console().inTerminal()) {
            text = new String(invocation.output().console().in().readNBytes(TOKEN_BYTES_MAX), StandardCharsets.UTF_8);
        } else if (invocation.canAsk() && System.console() != null) {
            char[] typed = System.console()
                    .readPassword("Token for %s: ", invocation.context().name());
            text = typed == null ? "" : new String(typed);
        } else {
            text = "";
        }
        if (text.isBlank()) {
            throw new CtlException(ExitCode.USAGE, "no token was given", "--token-file FILE, or --host NODE");
        }
        return BearerToken.in(text, "your input");
    }

    private String signedOnHost(Invocation invocation) {
        Software agent = invocation
                .hosts()
                .service(NodeArgument.entry(invocation.context(), node))
                .software();
        Operator self = Operator.of(invocation.environment());
        String name = ((self.sudoUser() == null ? self.user() : self.sudoUser()) + "@" + self.host())
                .replaceAll("[^A-Za-z0-9._@-]", "_")
                .replaceFirst("^[^A-Za-z0-9]+", "");
        return agent.signToken(name.substring(0, Math.min(name.length(), NAME_CHARS_MAX)), MEANWHILE);
    }

    /**
     * Exchanges the JWT for a token that is listed, and can be revoked by itself. An earlier one of this name ends.
     *
     * @return empty if the cluster cannot store tokens now
     */
    private static Optional<WhoAmI> storePersonal(Invocation invocation, AgentClient agents, String name, Path file)
            throws IOException {
        String secret = TokenSecret.random();
        String hash = TokenSecret.hash(secret);
        long end = Instant.now().plus(PERSONAL).toEpochMilli();
        List<Token> administrators = agents.tokens(false).tokens().stream()
                .filter(token -> token.grants().containsAll(ADMIN))
                .toList();
        boolean known = administrators.stream().anyMatch(token -> token.name().equals(name));
        try (SecretFile next = SecretFile.prepare(file, secret)) {
            Spread.of(
                    invocation,
                    agents,
                    () -> known
                            ? agents.rotateToken(new RotateRequest(name, hash, 0L, end))
                            : agents.createToken(new CreateRequest(name, hash, ADMIN, end)));
            next.putInPlace();
        } catch (AgentException e) {
            if (!NO_TOKENS_NOW.contains(e.errorCode())) {
                throw e;
            }
            invocation.warn("you get a JWT for " + MEANWHILE.toHours()
                    + " hours, because the cluster cannot store a token now: " + e.getMessage());
            return Optional.empty();
        }
        List<String> others = administrators.stream()
                .map(Token::name)
                .filter(other -> !other.equals(name))
                .toList();
        if (!others.isEmpty()) {
            invocation.say("other administrators: " + String.join(", ", others)
                    + ". If one of these tokens is lost: raftkvctl token revoke NAME");
        }
        return Optional.of(new WhoAmI(name, "token", ADMIN, end, false));
    }
}
