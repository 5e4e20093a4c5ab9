package io.raftkv.ctl.feature.backup.schedule;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.Role;
import io.raftkv.api.access.CreateTokenRequest;
import io.raftkv.api.access.Grant;
import io.raftkv.api.access.RotateTokenRequest;
import io.raftkv.api.access.TokenSecretFormat;
import io.raftkv.api.access.WhoAmIResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.context.StagedSecretFile;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.GlobalOptions;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.credentials.ScheduleTokenFiles;
import io.raftkv.ctl.service.repository.monitoring.RepositoryIdentity;
import io.raftkv.ctl.service.schedule.BackupSchedule;
import io.raftkv.ctl.service.schedule.InstalledScheduleFinder;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A schedule's dedicated token, which has the {@code backup} role. It never expires, because expiry would go unnoticed
 * until backups stopped. It is revoked when the schedule is removed.
 *
 * @param name the token's name, which is also the name of the file with its secret
 */
record ScheduleToken(String name) {
    private static final Path DIRECTORY = ScheduleTokenFiles.DIRECTORY;
    private static final Path MACHINE_ID = Path.of("/etc/machine-id");
    private static final Pattern TOKEN_FILE_OPTION =
            Pattern.compile(" --token-file " + DIRECTORY + "/(backup-[A-Za-z0-9._@-]+) ");
    private static final List<Grant> GRANTS = List.of(Grant.of(Role.BACKUP));

    private static final int NAME_PART_CHARS_MAX = 24;
    private static final int SUFFIX_CHARS = 6;

    /**
     * Returns a token with a name such as {@code backup-main@ops1-3f9a0c}. The suffix distinguishes machines with the
     * same host name, and a timer from a crontab.
     *
     * @param schedule the schedule's name
     */
    static ScheduleToken of(Invocation invocation, String schedule, boolean cron) throws IOException {
        String host = OperatorIdentity.of(invocation.environment()).host();
        String machine = Files.isReadable(MACHINE_ID) ? Files.readString(MACHINE_ID) : "";
        String suffix = TokenSecretFormat.hash(String.join("/", machine, host, schedule, Boolean.toString(cron)));
        return new ScheduleToken(
                "backup-" + sanitize(schedule) + "@" + sanitize(host) + "-" + suffix.substring(0, SUFFIX_CHARS));
    }

    private static String sanitize(String text) {
        return text.substring(0, Math.min(text.length(), NAME_PART_CHARS_MAX)).replaceAll("[^A-Za-z0-9._-]", "_");
    }

    /**
     * Returns the dedicated token in a unit or crontab, or empty if the file uses no token or one supplied by the
     * operator.
     */
    static Optional<ScheduleToken> findIn(String file) {
        return TOKEN_FILE_OPTION
                .matcher(file)
                .results()
                .map(given -> new ScheduleToken(given.group(1)))
                .findFirst();
    }

    /** Returns the token that was created for a repository's installed schedule. */
    static Optional<ScheduleToken> installed(InstalledScheduleFinder schedules, RepositoryIdentity repository)
            throws IOException {
        return schedules.clusterJobTexts(repository).stream()
                .flatMap(text -> findIn(text).stream())
                .findFirst();
    }

    /**
     * Checks whether all of a repository's scheduled jobs use the same generated token.
     *
     * @param token empty to check that no job uses a generated token
     */
    static boolean isUsedByAll(
            InstalledScheduleFinder schedules, RepositoryIdentity repository, Optional<ScheduleToken> token)
            throws IOException {
        return schedules.clusterJobTexts(repository).stream()
                .map(ScheduleToken::findIn)
                .allMatch(token::equals);
    }

    /** Returns whether the file is named like a schedule's token. */
    static boolean isTokenFile(Path file) {
        return String.valueOf(file.getFileName()).matches("backup-.+@.+-\\p{XDigit}{" + SUFFIX_CHARS + "}");
    }

    Path file() {
        return DIRECTORY.resolve(name);
    }

    /**
     * Returns whether the secret is missing or the cluster reports it as invalid. A token that cannot be checked counts
     * as valid.
     */
    boolean isUnusable(Invocation invocation) {
        if (!Files.isReadable(file())) {
            return Files.notExists(file());
        }
        String secret;
        try {
            secret = GlobalOptions.readToken(file());
        } catch (CtlException damaged) {
            return true;
        }
        try (AgentClient agents = AgentClient.of(invocation.context(), Optional.of(secret), invocation.timeout())) {
            WhoAmIResponse identity = agents.whoAmI();
            return identity.superseded() || identity.expiresMs() != null; // the token was rotated externally
        } catch (AgentException refused) {
            return refused.errorCode() == ErrorCode.UNAUTHENTICATED;
        } catch (CtlException unreachable) {
            return false;
        }
    }

    /**
     * Creates the token, invalidating any earlier secret with the same name.
     *
     * @return the reason why the cluster rejected it, or empty on success
     */
    Optional<String> create(AgentClient administrator) throws IOException {
        for (Path directory : List.of(DIRECTORY.getParent(), DIRECTORY)) {
            // The crontab's user must be able to traverse it, regardless of root's umask.
            if (Files.notExists(directory)) {
                new LocalDisk().createDirectories(directory);
                Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
            }
        }
        String secret = TokenSecretFormat.random();
        String hash = TokenSecretFormat.hash(secret);
        try (StagedSecretFile next = StagedSecretFile.prepare(file(), secret)) {
            try {
                if (administrator.tokens(false).tokens().stream()
                        .anyMatch(token -> token.name().equals(name))) {
                    administrator.rotateToken(new RotateTokenRequest(name, hash, 0L, null));
                } else {
                    administrator.createToken(new CreateTokenRequest(name, hash, GRANTS, null));
                }
            } catch (CtlException refused) {
                return Optional.of(refused.getMessage());
            }
            next.commit();
        }
        return Optional.empty();
    }

    /** Makes the given user the owner and sole reader of the secret file. */
    void changeOwner(String user) throws IOException {
        Files.setOwner(
                file(), file().getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(user));
    }

    /**
     * Deletes the secret file and revokes the token. Warns if the revocation fails.
     *
     * @param cluster the schedule's cluster, as returned by {@link BackupSchedule#parseCluster}
     * @return whether the token was revoked
     */
    boolean revoke(Invocation invocation, String cluster) throws IOException {
        Files.deleteIfExists(file());
        try {
            if (!ScheduleConnectionArguments.targetsCluster(invocation, cluster)) {
                return warnNotRevoked(invocation, cluster, "this command targets a different cluster");
            }
            invocation.client().revokeToken(name, false);
        } catch (CtlException e) {
            if (!(e instanceof AgentException refused && refused.errorCode() == ErrorCode.TOKEN_NOT_FOUND)) {
                return warnNotRevoked(invocation, cluster, e.getMessage());
            }
        }
        invocation.success("the token " + name + " is revoked");
        return true;
    }

    private boolean warnNotRevoked(Invocation invocation, String cluster, String reason) {
        invocation.warn("the local file for token " + name + " was deleted, but the token was not revoked: " + reason
                + command(
                        ". As an administrator: raftkvctl token revoke %s %s",
                        name, BackupSchedule.clusterArguments(cluster)));
        return false;
    }
}
