package io.raftkv.ctl.feature.backup;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.Role;
import io.raftkv.api.access.CreateTokenRequest;
import io.raftkv.api.access.Grant;
import io.raftkv.api.access.RotateTokenRequest;
import io.raftkv.api.access.TokenSecret;
import io.raftkv.api.access.WhoAmIResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.context.StagedSecretFile;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.GlobalOptions;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.repository.RepositoryIdentity;
import io.raftkv.ctl.service.schedule.BackupSchedule;
import io.raftkv.ctl.service.schedule.InstalledSchedules;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The token that one schedule has for itself, with the role {@code backup}. It never expires, because nobody would notice
 * before the backups stop; it ends with its schedule.
 *
 * @param name in the cluster, and of the file that has its secret
 */
record ScheduleToken(String name) {
    private static final Path DIRECTORY = Path.of("/etc/raftkvctl/schedules");
    private static final Path MACHINE_ID = Path.of("/etc/machine-id");
    private static final Pattern TOKEN_FILE_OPTION =
            Pattern.compile(" --token-file " + DIRECTORY + "/(backup-[A-Za-z0-9._@-]+) ");
    private static final List<Grant> GRANTS = List.of(Grant.of(Role.BACKUP));
    /** The second is the answer of agents that were rolled back to a version without tokens. */
    private static final Set<ErrorCode> NOT_FOUND_CODES = Set.of(ErrorCode.TOKEN_NOT_FOUND, ErrorCode.UNKNOWN_PATH);

    private static final int NAME_PART_CHARS_MAX = 24;
    private static final int SUFFIX_CHARS = 6;

    /**
     * {@code backup-main@ops1-3f9a0c}. The mark at its end tells apart machines of one name, and a timer from a crontab.
     *
     * @param schedule its name
     */
    static ScheduleToken of(Invocation invocation, String schedule, boolean cron) throws IOException {
        String host = OperatorIdentity.of(invocation.environment()).host();
        String machine = Files.isReadable(MACHINE_ID) ? Files.readString(MACHINE_ID) : "";
        String suffix = TokenSecret.hash(String.join("/", machine, host, schedule, Boolean.toString(cron)));
        return new ScheduleToken(
                "backup-" + sanitize(schedule) + "@" + sanitize(host) + "-" + suffix.substring(0, SUFFIX_CHARS));
    }

    private static String sanitize(String text) {
        return text.substring(0, Math.min(text.length(), NAME_PART_CHARS_MAX)).replaceAll("[^A-Za-z0-9._-]", "_");
    }

    /** The one that a unit or a crontab uses; empty if that has none, or one that the operator gave. */
    static Optional<ScheduleToken> findIn(String file) {
        return TOKEN_FILE_OPTION
                .matcher(file)
                .results()
                .map(given -> new ScheduleToken(given.group(1)))
                .findFirst();
    }

    /** Returns the token that was created for a repository's installed schedule. */
    static Optional<ScheduleToken> installed(InstalledSchedules schedules, RepositoryIdentity repository)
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
            InstalledSchedules schedules, RepositoryIdentity repository, Optional<ScheduleToken> token)
            throws IOException {
        return schedules.clusterJobTexts(repository).stream()
                .map(ScheduleToken::findIn)
                .allMatch(token::equals);
    }

    Path file() {
        return DIRECTORY.resolve(name);
    }

    /** Whether its secret is gone, or the cluster says that it is not valid. What cannot be found out counts as valid. */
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
            return identity.superseded() || identity.expiresMs() != null; // somebody has rotated it
        } catch (AgentException refused) {
            return refused.errorCode() == ErrorCode.UNAUTHENTICATED || refused.errorCode() == ErrorCode.UNKNOWN_PATH;
        } catch (CtlException unreachable) {
            return false;
        }
    }

    /**
     * An earlier secret of this name ends.
     *
     * @return why the cluster has not taken it; empty if it has
     */
    Optional<String> create(AgentClient administrator) throws IOException {
        for (Path directory : List.of(DIRECTORY.getParent(), DIRECTORY)) {
            if (Files.notExists(directory)) { // whatever root's umask is, the user of a crontab has to get through
                new LocalDisk().createDirectories(directory);
                Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
            }
        }
        String secret = TokenSecret.random();
        String hash = TokenSecret.hash(secret);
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

    /** @param user who alone may read its secret from now on */
    void changeOwner(String user) throws IOException {
        Files.setOwner(
                file(), file().getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(user));
    }

    /**
     * Deletes its secret, and revokes it. Warns if the cluster does not take that.
     *
     * @param cluster of its schedule, as {@link BackupSchedule#parseCluster} says it
     * @return whether it has ended
     */
    boolean revoke(Invocation invocation, String cluster) throws IOException {
        Files.deleteIfExists(file());
        try {
            if (!ScheduleConnectionOptions.targetsCluster(invocation, cluster)) {
                return warnNotRevoked(invocation, cluster, "this command targets a different cluster");
            }
            invocation.client().revokeToken(name, false);
        } catch (CtlException e) {
            if (!(e instanceof AgentException refused && NOT_FOUND_CODES.contains(refused.errorCode()))) {
                return warnNotRevoked(invocation, cluster, e.getMessage());
            }
        }
        invocation.success("the token " + name + " is revoked");
        return true;
    }

    private boolean warnNotRevoked(Invocation invocation, String cluster, String reason) {
        invocation.warn("the local file for token " + name + " was deleted, but the token was not revoked: " + reason
                + ". As an administrator: raftkvctl token revoke " + name + " --" + cluster);
        return false;
    }
}
