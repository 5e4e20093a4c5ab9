package io.raftkv.ctl.feature.access;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Role;
import io.raftkv.api.access.CreateTokenRequest;
import io.raftkv.api.access.Grant;
import io.raftkv.api.access.RotateTokenRequest;
import io.raftkv.api.access.StoredToken;
import io.raftkv.api.access.TokenApi;
import io.raftkv.api.access.TokenChangeResponse;
import io.raftkv.api.access.TokenSecretFormat;
import io.raftkv.api.access.TokensResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.context.StagedSecretFile;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Hazard;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.GlobalOptions;
import io.raftkv.ctl.cli.GroupCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.KeyPrefixResolver;
import io.raftkv.ctl.cli.OptionValueParser;
import io.raftkv.ctl.cli.SetupCommand;
import io.raftkv.ctl.feature.access.TokenCommand.TokenCreateCommand;
import io.raftkv.ctl.feature.access.TokenCommand.TokenRevokeCommand;
import io.raftkv.ctl.feature.access.TokenCommand.TokenRotateCommand;
import io.raftkv.ctl.service.credentials.TokenPropagationStatus;
import io.raftkv.disk.UserPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Groups the {@code raftkvctl token} subcommands, which manage client tokens. */
@Command(
        name = "token",
        description = "Create, list, rotate and revoke client tokens.",
        subcommands = {
            TokenCreateCommand.class,
            TokenListCommand.class,
            TokenRotateCommand.class,
            TokenRevokeCommand.class
        })
public final class TokenCommand extends GroupCommand {
    /** Rejects a secret that was passed as a token name, because names are sent to the cluster and recorded. */
    static String requireNotSecret(String name) {
        if (TokenSecretFormat.hasValidChecksum(name) || name.matches("eyJ[^.]*\\.[^.]+\\..*")) {
            throw CtlException.usage(
                    "this is a token's secret; specify the token's name instead", "raftkvctl token list");
        }
        return name;
    }

    /** Reads the leader's tokens. Another node's list may be out of date. */
    private static TokensResponse currentTokens(Invocation invocation) {
        ClusterStatus status = invocation.clusterProbe().collectWithRetry();
        return invocation.agentOf(status, status.requireLeader()).tokens(true);
    }

    /** Sends a change to the tokens, and waits until the nodes have applied it. */
    static TokenPropagationStatus apply(Invocation invocation, Function<AgentClient, TokenChangeResponse> change) {
        AgentClient agents = invocation.client();
        return TokenPropagationStatus.applyAndAwait(invocation.context(), agents, () -> change.apply(agents));
    }

    /** Generates a token secret, registers its hash, and prints the secret or writes it to a file. */
    static final class SecretIssuer {
        @Option(
                names = "--out",
                paramLabel = "FILE",
                description =
                        "Write the secret to this file instead of printing it ('-' prints it). A new file is readable only by you.")
        private Path destination;

        @Mixin
        private TokenExpiryOption lifetime;

        /**
         * The structured output for a new secret.
         *
         * @param secret {@code null} if the secret was written to {@code file}
         */
        private record Issued(
                String name, String secret, Path file, Long expiresMs, List<String> inForce, List<String> behind) {}

        /** Returns the file for the secret, or {@code null} for standard output. */
        private Path file() {
            return destination == null || UserPath.isStandardOutput(destination) ? null : destination;
        }

        /**
         * Issues a new secret.
         *
         * @param summary the message to print on success
         * @param request sends the change, given the secret's hash
         */
        TokenPropagationStatus issue(
                Invocation invocation,
                String name,
                Long expiryMillis,
                String summary,
                BiFunction<AgentClient, String, TokenChangeResponse> request)
                throws IOException {
            String secret = TokenSecretFormat.random();
            Path out = file();
            TokenPropagationStatus propagation;
            try (StagedSecretFile file = out == null ? null : StagedSecretFile.prepare(out, secret)) {
                propagation = apply(invocation, agents -> request.apply(agents, TokenSecretFormat.hash(secret)));
                if (file != null) {
                    file.commit();
                }
            }
            invocation.success(summary + "; " + propagation.description());
            String shown = out == null ? secret : null;
            Issued issued = new Issued(name, shown, out, expiryMillis, propagation.inForce(), propagation.behind());
            String line = out == null ? secret : "the secret was written to " + out;
            invocation.print(CommandReport.of("Token", issued).line(line).name(name));
            return propagation;
        }
    }

    /** Implements {@code raftkvctl token create}. */
    @Command(
            name = "create",
            description = {
                "Create a token for a user or application.",
                "Grant a cluster-wide role with --role, or access to key prefixes with --read and --write. You can"
                        + " repeat and combine these options. The permissions add up, so a prefix does not restrict"
                        + " a role.",
                "The token's secret is shown only once, because the cluster stores only its hash."
            },
            footer = {
                "raftkvctl token create alice --role admin --expires 90d",
                "raftkvctl token create billing --read config/ --write billing/ --out billing.token",
                "raftkvctl token create kube-apiserver-etcd-client --certificate --write /registry/ --write compact_rev_key"
            })
    static final class TokenCreateCommand extends SetupCommand {
        @Parameters(paramLabel = "NAME", description = "Name of the user or application, as shown in the audit log.")
        private String name;

        @Option(
                names = "--role",
                paramLabel = "ROLE",
                description = "Role to grant: 'monitor' (status and metrics only), 'read', 'write', 'backup' (read"
                        + " keys and create backups) or 'admin'.")
        private List<String> roles = List.of();

        @Option(names = "--read", paramLabel = "PREFIX", description = "Allow reading keys with this prefix.")
        private List<String> readable = List.of();

        @Option(
                names = "--write",
                paramLabel = "PREFIX",
                description = "Allow reading, writing and deleting keys with this prefix.")
        private List<String> writable = List.of();

        @Option(
                names = "--certificate",
                description =
                        "Issue no secret. Instead, accept any certificate from the etcd port's client CA whose common name is NAME. The token does not expire.")
        private boolean certificate;

        @Option(names = "--reinstate", description = "With --certificate, accept a common name that was revoked.")
        private boolean reinstate;

        @Option(
                names = "--if-not-exists",
                description =
                        "Succeed without a change if an unexpired token has this name and these permissions, and any --out file contains its secret. The TTL is compared only if you specify --expires.")
        private boolean ifNotExists;

        @Option(
                names = "--update",
                description =
                        "Like --if-not-exists, but change an existing token's permissions. The token keeps its secret, even if the --out file is missing or outdated.")
        private boolean update;

        @Mixin
        private SecretIssuer secret;

        @Override
        protected Change prepare(Invocation invocation) throws IOException {
            requireNotSecret(name);
            List<Grant> grants = grants();
            boolean repeatable = ifNotExists || update;
            if (reinstate && repeatable) { // a script would reinstate the certificate after every revocation
                throw CtlException.usage(
                        "--reinstate cannot be used with --if-not-exists or --update",
                        "run the command once without that option");
            }
            if (certificate
                    && (secret.destination != null
                            || (isGiven("--expires") && secret.lifetime.expiryMillis() != null))) {
                throw CtlException.usage(
                        "with --certificate, there is no secret, and the certificate's own expiry applies",
                        "omit --out and --expires");
            }
            readable.forEach(prefix -> KeyPrefixResolver.warnIfPattern(invocation, prefix));
            writable.forEach(prefix -> KeyPrefixResolver.warnIfPattern(invocation, prefix));
            for (StoredToken token : repeatable ? currentTokens(invocation).tokens() : List.<StoredToken>of()) {
                if (token.name().equals(name)) {
                    return keep(invocation, token, grants);
                }
            }
            if (certificate) {
                return createForCertificate(invocation, grants);
            }
            Long expiryMillis = secret.lifetime.expiryMillis();
            if (isFileForeign(invocation)) {
                throw CtlException.refused(
                        secret.file() + " already exists, and has no revoked secret of " + name,
                        "move the file away, or specify another file");
            }
            String permissions = GrantFormat.describe(grants) + ", " + TokenExpiryOption.describeValidity(expiryMillis);
            String summary = "token " + name + ": " + permissions;
            BiFunction<AgentClient, String, TokenChangeResponse> request =
                    (agents, hash) -> agents.createToken(new CreateTokenRequest(name, hash, grants, expiryMillis));
            return create(
                    invocation, permissions, () -> secret.issue(invocation, name, expiryMillis, summary, request));
        }

        private Change create(Invocation invocation, String permissions, Change.Action<TokenPropagationStatus> action) {
            String title =
                    "Create the token " + name + " in " + invocation.context().name();
            Plan plan = new Plan(title, List.of("grant " + permissions), List.of());
            return Change.printing(
                    invocation,
                    plan,
                    Consent.IF_PROTECTED,
                    () -> action.run().warnAboutLaggingNodes(invocation.output(), false));
        }

        /** Keeps an existing token's secret, and changes at most its permissions. */
        private Change keep(Invocation invocation, StoredToken token, List<Grant> grants) {
            String exists = "the token " + name + " already exists";
            if (token.usesCertificate() != certificate) {
                throw CtlException.refused(
                        exists + (certificate ? " with a secret" : " for a certificate"), "choose another name");
            }
            boolean sameGrants = Set.copyOf(token.grants()).equals(Set.copyOf(grants));
            if (!sameGrants && !update) {
                throw CtlException.refused(exists + " with other permissions", "to change them, add --update");
            }
            Path file = secret.file();
            String rotate =
                    command("raftkvctl token rotate %s", name) + (file == null ? "" : command(" --out %s", file));
            if (token.hasExpired(System.currentTimeMillis())) {
                throw CtlException.refused(exists + ", but has expired", rotate);
            }
            if (isGiven("--expires") && !secret.lifetime.matches(token)) {
                throw CtlException.refused(exists + " with another TTL", rotate + " --expires TIME");
            }
            if (file != null && !isInFile(token)) {
                String problem = exists + ", but its secret is not in " + file;
                String remedy = "copy the secret that its clients use into that file\n"
                        + "if the secret is lost, replace it, and update the clients within seven days: " + rotate;
                if (!update || isFileForeign(invocation)) {
                    throw CtlException.refused(problem, remedy);
                }
                invocation.warn(problem + ": " + remedy.replace("\n", "; "));
            }
            if (!sameGrants) {
                return replaceGrants(invocation, token, grants);
            }
            invocation.info(exists); // scripts read a secret from standard output
            return Change.none(invocation, report(token, List.of(), List.of()));
        }

        private Change replaceGrants(Invocation invocation, StoredToken token, List<Grant> grants) {
            String permissions = GrantFormat.describe(grants);
            Plan plan = new Plan(
                    "Change the permissions of the token " + name + " in "
                            + invocation.context().name(),
                    List.of("grant " + permissions + " instead of " + GrantFormat.describe(token.grants())),
                    List.of("its clients keep their credentials"));
            CreateTokenRequest request =
                    new CreateTokenRequest(name, token.secrets().get(0).sha256(), grants, null, true);
            return Change.printing(invocation, plan, Consent.IF_PROTECTED, () -> {
                TokenPropagationStatus propagation = apply(invocation, agents -> agents.createToken(request));
                invocation.success("token " + name + ": " + permissions + "; " + propagation.description());
                invocation.print(report(token, propagation.inForce(), propagation.behind()));
                return propagation.warnAboutLaggingNodes(invocation.output(), !grants.containsAll(token.grants()));
            });
        }

        /** The report names the --out file only if the file has the token's current secret. */
        private CommandReport report(StoredToken token, List<String> inForce, List<String> behind) {
            Path file = isInFile(token) ? secret.file() : null;
            return CommandReport.of(
                    "Token", new SecretIssuer.Issued(name, null, file, token.expiresMs(), inForce, behind));
        }

        private boolean isInFile(StoredToken token) {
            return hashInFile().equals(Optional.of(token.secrets().get(0).sha256()));
        }

        /** Returns whether the --out file exists and has anything but a current or former secret of this token. */
        private boolean isFileForeign(Invocation invocation) {
            return secret.file() != null
                    && Files.exists(secret.file())
                    && hashInFile()
                            .filter(hash -> new TokenOrigins(currentTokens(invocation)).wasIssuedTo(name, hash))
                            .isEmpty();
        }

        private Optional<String> hashInFile() {
            try {
                return Optional.ofNullable(secret.file())
                        .filter(Files::isRegularFile)
                        .map(GlobalOptions::readToken)
                        .map(TokenSecretFormat::hash);
            } catch (CtlException notASecret) {
                return Optional.empty();
            }
        }

        /** The token has no expiry, because only a rotation could extend it. */
        private Change createForCertificate(Invocation invocation, List<Grant> grants) throws IOException {
            if (!reinstate && new TokenOrigins(currentTokens(invocation)).isCertificateRevoked(name)) {
                throw Hazard.REVOKED_CERTIFICATE.refusal(
                        "the token " + name
                                + " was revoked, and every certificate with that common name would be valid again",
                        "issue a certificate with another common name, and create that token instead");
            }
            String permissions = GrantFormat.describe(grants) + ", for etcd client certificates with CN=" + name;
            CreateTokenRequest request =
                    new CreateTokenRequest(name, TokenSecretFormat.certificateHash(name), grants, null);
            return create(invocation, permissions, () -> {
                TokenPropagationStatus propagation = apply(invocation, agents -> agents.createToken(request));
                Object issued =
                        new SecretIssuer.Issued(name, null, null, null, propagation.inForce(), propagation.behind());
                invocation.print(CommandReport.of("Token", issued)
                        .line("token ", name, ": ", permissions, "; ", propagation.description())
                        .name(name));
                return propagation;
            });
        }

        private List<Grant> grants() {
            List<Grant> grants = new ArrayList<>();
            roles.forEach(role -> grants.add(Grant.of(role(role))));
            writable.forEach(prefix -> grants.add(prefixGrant(Role.WRITE, prefix)));
            readable.forEach(prefix -> grants.add(prefixGrant(Role.READ, prefix)));
            if (grants.isEmpty()) {
                throw CtlException.usage(
                        "specify the token's permissions", "--role ROLE, --read PREFIX or --write PREFIX");
            }
            return grants;
        }

        private static Role role(String text) {
            return Stream.of(Role.values())
                    .filter(role -> role != Role.PUBLIC
                            && role.label().equals(text.strip().toLowerCase(Locale.ROOT)))
                    .findFirst()
                    .orElseThrow(() -> CtlException.usage(
                            "there is no role '" + text + "'", "monitor, read, write, backup or admin"));
        }

        /**
         * Creates a grant for a key prefix. An empty prefix is rejected, because it usually comes from an unset
         * variable and would grant access to all keys.
         */
        private static Grant prefixGrant(Role role, String prefix) {
            String option = "--" + role.label();
            if (prefix.isBlank() || prefix.equals("*")) {
                throw CtlException.usage(
                        option + " needs a key prefix", command("for all keys: --role %s", role.label()));
            }
            if (prefix.endsWith("*") || !prefix.strip().equals(prefix)) {
                throw CtlException.usage(
                        option + " matches the prefix literally, including asterisks and spaces",
                        command("%s %s", option, prefix.strip().replaceFirst("\\*+$", "")));
            }
            return new Grant(role, prefix);
        }
    }

    /** Implements {@code raftkvctl token rotate}. */
    @Command(
            name = "rotate",
            description = {
                "Replace a token's secret and renew its expiration time.",
                "The token keeps its permissions and its TTL. The previous secret stays valid for the --overlap"
                        + " period so that clients have time to switch.",
                "With '--overlap 0', exits with code 3 if a node has not confirmed the change. That node may still"
                        + " accept the previous secret."
            },
            footer = {
                "raftkvctl token rotate billing --out billing.token",
                "# Replace a leaked secret",
                "raftkvctl token rotate billing --overlap 0"
            })
    static final class TokenRotateCommand extends ChangeCommand {
        @Parameters(paramLabel = "NAME", description = "Name of the token.")
        private String name;

        @Option(
                names = "--overlap",
                paramLabel = "TIME",
                description = "How long the previous secret stays valid. Use 0 if it has leaked (default: 7d).")
        private String overlapText = "7d";

        @Mixin
        private SecretIssuer secret;

        @Override
        protected Change prepare(Invocation invocation) throws IOException {
            requireNotSecret(name);
            Long requestedMillis = secret.lifetime.expiryMillis();
            Duration overlap = OptionValueParser.duration("--overlap", overlapText);
            StoredToken token = new TokenOrigins(invocation.client().tokens(true))
                    .find(name)
                    .orElseThrow(
                            () -> CtlException.notFound("there is no token '" + name + "'", "raftkvctl token list"));
            if (token.usesCertificate()) {
                throw CtlException.refused(TokenApi.certificateRotationRefusal(name));
            }
            Long expiryMillis = isGiven("--expires") ? requestedMillis : TokenExpiryOption.renewedExpiryMillis(token);
            String before = "the previous secret expires "
                    + (overlap.isZero() ? "immediately" : "within " + HumanDuration.format(overlap));
            Plan plan = new Plan(
                    "Rotate the token " + name + " in " + invocation.context().name(),
                    List.of("issue a new secret, valid " + TokenExpiryOption.describeValidity(expiryMillis)),
                    List.of(before + "; any older secret expires immediately"));
            String summary = "token " + name + " has a new secret, valid "
                    + TokenExpiryOption.describeValidity(expiryMillis) + "; " + before;
            BiFunction<AgentClient, String, TokenChangeResponse> request = (agents, hash) ->
                    agents.rotateToken(new RotateTokenRequest(name, hash, overlap.toMillis(), expiryMillis));
            return Change.printing(invocation, plan, Consent.IF_PROTECTED, () -> {
                TokenPropagationStatus propagation = secret.issue(invocation, name, expiryMillis, summary, request);
                return propagation.warnAboutLaggingNodes(invocation.output(), overlap.isZero());
            });
        }
    }

    /** Implements {@code raftkvctl token revoke}. */
    @Command(
            name = "revoke",
            description = {
                "Revoke a token permanently on all nodes.",
                "Exits with code 3 if the tokens that it issued cannot be listed, or a node has not confirmed the"
                        + " change. A node that is cut off from the cluster still accepts the token for stale reads."
            },
            footer = {"raftkvctl token revoke billing", "raftkvctl token revoke alice --jwt"})
    static final class TokenRevokeCommand extends SetupCommand {
        @Parameters(paramLabel = "NAME", description = "Name of the token.")
        private String name;

        @Option(names = "--jwt", description = "Revoke all JWTs issued so far whose subject ('sub') is NAME.")
        private boolean jwt;

        @Option(names = "--if-exists", description = "Succeed without a change if there is no such token.")
        private boolean ifExists;

        private record Revoked(
                String name, boolean jwt, List<String> inForce, List<String> behind, List<String> issuedTokens) {}

        @Override
        protected Change prepare(Invocation invocation) throws IOException {
            String target = (jwt ? "every JWT for " : "the token ") + requireNotSecret(name);
            TokensResponse current = ifExists && !jwt ? currentTokens(invocation) : null;
            boolean absent = current != null
                    && current.tokens().stream().map(StoredToken::name).noneMatch(name::equals);
            List<String> consequences = new ArrayList<>(List.of("clients that use it are rejected from now on"));
            if (invocation.client().whoAmI().name().equals(name)) {
                consequences.add("this may be your own token; to regain access: raftkvctl login --host NODE");
            }
            Optional<List<StoredToken>> lookup = issuedTokens(invocation);
            List<StoredToken> issued = lookup.orElse(List.of());
            describe(issued).ifPresent(consequences::add);
            Plan plan = new Plan(
                    "Revoke " + target + " in " + invocation.context().name(),
                    List.of("revoke it on all nodes"),
                    consequences);
            return Change.printing(invocation, plan.unless(absent), Consent.ALWAYS, () -> {
                TokenPropagationStatus propagation = apply(
                        invocation,
                        agents -> absent
                                ? new TokenChangeResponse(name, current.revision())
                                : agents.revokeToken(name, jwt));
                invocation.print(report(target + (absent ? " does not exist" : " is revoked"), propagation, issued));
                describe(issued).ifPresent(invocation::warn);
                ExitCode propagated = propagation.warnAboutLaggingNodes(invocation.output(), true);
                return lookup.isPresent() ? propagated : ExitCode.PARTIAL;
            });
        }

        private CommandReport report(String outcome, TokenPropagationStatus propagation, List<StoredToken> issued) {
            List<String> names = issued.stream().map(StoredToken::name).toList();
            Revoked revoked = new Revoked(name, jwt, propagation.inForce(), propagation.behind(), names);
            return CommandReport.of("TokenRevoked", revoked)
                    .line(outcome, "; ", propagation.description())
                    .name(name);
        }

        /** Returns the tokens that the credential issued. A failed lookup must not prevent the revocation. */
        private Optional<List<StoredToken>> issuedTokens(Invocation invocation) {
            try {
                return Optional.of(new TokenOrigins(invocation.client().tokens(true))
                        .issuedBy(name, System.currentTimeMillis()).stream()
                                .filter(token -> jwt || !token.name().equals(name))
                                .toList());
            } catch (CtlException e) {
                invocation.warn("cannot list the tokens that " + name + " issued, which stay valid: " + e.getMessage());
                return Optional.empty();
            }
        }

        private Optional<String> describe(List<StoredToken> issued) {
            return issued.stream()
                    .map(token -> token.name() + " (" + GrantFormat.describe(token.grants()) + ")")
                    .reduce((list, next) -> list + ", " + next)
                    .map(list -> name + " issued these tokens, directly or indirectly, and they stay valid: " + list
                            + ". If a person is leaving: raftkvctl runbook show offboarding");
        }
    }
}
