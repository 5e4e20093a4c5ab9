package io.raftkv.ctl.access;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Role;
import io.raftkv.api.TokenApi.CreateRequest;
import io.raftkv.api.TokenApi.Grant;
import io.raftkv.api.TokenApi.RotateRequest;
import io.raftkv.api.TokenApi.TokenChange;
import io.raftkv.api.TokenSecret;
import io.raftkv.ctl.access.TokenCommand.TokenCreateCommand;
import io.raftkv.ctl.access.TokenCommand.TokenRevokeCommand;
import io.raftkv.ctl.access.TokenCommand.TokenRotateCommand;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.Confirmation;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.CtlCommand.GroupCommand;
import io.raftkv.ctl.cli.GivenValue;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.KeyPrefix;
import io.raftkv.ctl.cli.Plan;
import io.raftkv.ctl.context.SecretFile;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.output.HumanDuration;
import io.raftkv.ctl.output.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkvctl token}. */
@Command(
        name = "token",
        description = "Give a person or a program access, and take it back.",
        subcommands = {
            TokenCreateCommand.class,
            TokenListCommand.class,
            TokenRotateCommand.class,
            TokenRevokeCommand.class
        })
public final class TokenCommand extends GroupCommand {
    /** For people: {@code write billing/, read shared/}. */
    static String words(List<Grant> grants) {
        return grants.stream().map(Grant::words).collect(Collectors.joining(", "));
    }

    /** A secret given in its place would be sent and written down as a name. */
    private static String checked(String name) {
        if (TokenSecret.isWhole(name) || name.matches("eyJ[^.]*\\.[^.]+\\..*")) {
            throw new CtlException(
                    ExitCode.USAGE, "this is the secret of a token: give its name", "raftkvctl token list");
        }
        return name;
    }

    /** A new secret, and where it goes. */
    static final class NewSecret {
        @Option(
                names = "--out",
                paramLabel = "FILE",
                description = "Write the secret into this file instead of printing it. Only you can read a new file.")
        private Path out;

        @Mixin
        private Lifetime lifetime;

        @Mixin
        private ChangeOptions change;

        /** @param secret {@code null} if it is in {@code file} */
        private record Issued(
                String name, String secret, Path file, Long expiresMs, List<String> inForce, List<String> behind) {}

        /**
         * @param summary what is true afterwards
         * @param endsAnother whether a secret ends by it at once
         * @param request for the hash of the secret
         */
        ExitCode issue(
                Invocation invocation,
                String name,
                Long end,
                Plan plan,
                String summary,
                boolean endsAnother,
                Function<String, TokenChange> request)
                throws IOException {
            if (!new Confirmation(invocation, change).permitsEveryday(plan)) {
                return ExitCode.OK;
            }
            String secret = TokenSecret.random();
            Spread spread;
            try (SecretFile file = out == null ? null : SecretFile.prepare(out, secret)) {
                spread = Spread.of(invocation, invocation.client(), () -> request.apply(TokenSecret.hash(secret)));
                if (file != null) {
                    file.putInPlace();
                }
            }
            invocation.done(summary + "; " + spread.words());
            String shown = out == null ? secret : null;
            Report report = Report.of("Token", new Issued(name, shown, out, end, spread.inForce(), spread.behind()));
            invocation.print((out == null ? report.line(secret) : report.line("its secret is in ", out)).name(name));
            return spread.conclude(invocation, endsAnother);
        }
    }

    /** {@code raftkvctl token create}. */
    @Command(
            name = "create",
            description = {
                "Make a token. Its secret is shown only now: the cluster stores a hash of it.",
                "Give it a role for all keys, or rights below some prefixes."
            })
    static final class TokenCreateCommand extends CtlCommand {
        @Parameters(paramLabel = "NAME", description = "Of the person or program; the audit trail shows it.")
        private String name;

        @Option(
                names = "--role",
                paramLabel = "ROLE",
                description = "monitor (figures only), read, write, backup (read, and make backups), or admin.")
        private List<String> roles = List.of();

        @Option(names = "--read", paramLabel = "PREFIX", description = "It may read the keys that begin with this.")
        private List<String> readable = List.of();

        @Option(names = "--write", paramLabel = "PREFIX", description = "It may read, write and delete them.")
        private List<String> writable = List.of();

        @Mixin
        private NewSecret secret;

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            checked(name);
            List<Grant> grants = grants();
            readable.forEach(prefix -> KeyPrefix.warnIfPattern(invocation, prefix));
            writable.forEach(prefix -> KeyPrefix.warnIfPattern(invocation, prefix));
            Long end = secret.lifetime.endMillis();
            if (secret.out != null && Files.exists(secret.out)) {
                throw new CtlException(ExitCode.REFUSED, secret.out + " exists already", "name another file");
            }
            String rights = words(grants) + ", " + Lifetime.until(end);
            Plan plan = new Plan(
                    "Make the token " + name + " in " + invocation.context().name(),
                    List.of("grant " + rights),
                    List.of());
            String summary = "token " + name + ": " + rights;
            Function<String, TokenChange> request =
                    hash -> invocation.client().createToken(new CreateRequest(name, hash, grants, end));
            return secret.issue(invocation, name, end, plan, summary, false, request);
        }

        private List<Grant> grants() {
            List<Grant> grants = new ArrayList<>();
            roles.forEach(role -> grants.add(Grant.of(role(role))));
            writable.forEach(prefix -> grants.add(below(Role.WRITE, prefix)));
            readable.forEach(prefix -> grants.add(below(Role.READ, prefix)));
            if (grants.isEmpty()) {
                throw new CtlException(
                        ExitCode.USAGE, "say what the token may do", "--role ROLE, --read PREFIX or --write PREFIX");
            }
            return grants;
        }

        private static Role role(String text) {
            return Stream.of(Role.values())
                    .filter(role -> role != Role.PUBLIC
                            && role.label().equals(text.strip().toLowerCase(Locale.ROOT)))
                    .findFirst()
                    .orElseThrow(() -> new CtlException(
                            ExitCode.USAGE,
                            "there is no role '" + text + "'",
                            "monitor, read, write, backup or admin"));
        }

        /** An empty prefix is most often a variable that is not set, and would give away all keys. */
        private static Grant below(Role role, String prefix) {
            String option = "--" + role.label();
            if (prefix.isBlank() || prefix.equals("*")) {
                throw new CtlException(
                        ExitCode.USAGE,
                        option + " needs the beginning of some keys",
                        "for all keys: --role " + role.label());
            }
            if (prefix.endsWith("*") || !prefix.strip().equals(prefix)) {
                throw new CtlException(
                        ExitCode.USAGE,
                        option + " takes the beginning of keys as it is, with every star and blank",
                        option + " " + prefix.strip().replaceFirst("\\*+$", ""));
            }
            return new Grant(role, prefix);
        }
    }

    /** {@code raftkvctl token rotate}. */
    @Command(
            name = "rotate",
            description = {
                "Give a token a new secret and a new lifetime. Its rights stay.",
                "The secret before stays valid for a while, so that its users can change over.",
                "Exit 3 if that secret has ended, but a node has not confirmed it."
            })
    static final class TokenRotateCommand extends CtlCommand {
        @Parameters(paramLabel = "NAME", description = "Name of the token.")
        private String name;

        @Option(
                names = "--overlap",
                paramLabel = "TIME",
                description = "For how long the secret before stays valid; 0 if it has leaked (default: 7d).")
        private String overlapText = "7d";

        @Mixin
        private NewSecret secret;

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            checked(name);
            Long end = secret.lifetime.endMillis();
            Duration overlap = GivenValue.parse("--overlap", () -> HumanDuration.parse(overlapText));
            String before =
                    "the one before ends " + (overlap.isZero() ? "at once" : "within " + HumanDuration.of(overlap));
            Plan plan = new Plan(
                    "Rotate the token " + name + " in " + invocation.context().name(),
                    List.of("give it a new secret, valid " + Lifetime.until(end)),
                    List.of(before + ", and any still older one at once"));
            String summary = "token " + name + " has a new secret " + Lifetime.until(end) + ", and " + before;
            Function<String, TokenChange> request =
                    hash -> invocation.client().rotateToken(new RotateRequest(name, hash, overlap.toMillis(), end));
            return secret.issue(invocation, name, end, plan, summary, overlap.isZero(), request);
        }
    }

    /** {@code raftkvctl token revoke}. */
    @Command(
            name = "revoke",
            description = {
                "End a token on all nodes, for good.",
                "Exit 3 if a node has not confirmed it: one that is cut off goes on taking the token for reads of old data."
            })
    static final class TokenRevokeCommand extends CtlCommand {
        @Parameters(paramLabel = "NAME", description = "Name of the token.")
        private String name;

        @Option(names = "--jwt", description = "Revoke the JWTs that were issued so far with this name as their sub.")
        private boolean jwt;

        @Mixin
        private ChangeOptions change;

        private record Revoked(String name, boolean jwt, List<String> inForce, List<String> behind) {}

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            String what = (jwt ? "every JWT of " : "the token ") + checked(name);
            List<String> consequences = new ArrayList<>(List.of("whoever uses it is refused from now on"));
            if (invocation.client().whoAmI().name().equals(name)) {
                consequences.add("it may be your own; the way back in: raftkvctl login --host NODE");
            }
            Plan plan = new Plan(
                    "Revoke " + what + " in " + invocation.context().name(),
                    List.of("end it on all nodes"),
                    consequences);
            if (!new Confirmation(invocation, change).permits(plan)) {
                return ExitCode.OK;
            }
            Spread spread = Spread.of(
                    invocation, invocation.client(), () -> invocation.client().revokeToken(name, jwt));
            invocation.print(Report.of("TokenRevoked", new Revoked(name, jwt, spread.inForce(), spread.behind()))
                    .line(what, " is revoked; ", spread.words())
                    .name(name));
            return spread.conclude(invocation, true);
        }
    }
}
