package io.raftkv.ctl.feature.backup.schedule;

import io.raftkv.api.ExitCode;
import io.raftkv.api.access.WhoAmIResponse;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import java.util.Optional;

/**
 * Selects the token with which a schedule authenticates. A dedicated token is preferred, because an admin token grants
 * far more than a backup needs and a login token expires within a month.
 *
 * @param own the dedicated token, or empty if the schedule uses this command's token or none
 * @param isNew whether the dedicated token must still be created
 * @param warning a warning about using this command's token
 */
public record ScheduleCredentials(Optional<ScheduleToken> own, boolean isNew, Optional<String> warning) {
    static final ScheduleCredentials CALLER_TOKEN = new ScheduleCredentials(Optional.empty(), false, Optional.empty());
    static final String REINSTALL_REMEDY =
            "run raftkvctl backup schedule install again, with the same options, as an administrator"
                    + " (raftkvctl login --host NODE): the schedule then gets a dedicated token";

    /**
     * Selects the credentials for a schedule.
     *
     * @param token the schedule's existing or prospective dedicated token
     */
    static ScheduleCredentials choose(Invocation invocation, ScheduleToken token) {
        boolean tokenFileGiven = invocation.globalOptions().explicitTokenFile().isPresent();
        if (!tokenFileGiven && !token.isUnusable(invocation)) {
            return new ScheduleCredentials(Optional.of(token), false, Optional.empty());
        }
        if (!invocation.hasToken()) {
            return CALLER_TOKEN;
        }
        WhoAmIResponse identity;
        try {
            identity = invocation.client().whoAmI();
        } catch (CtlException e) {

            return tokenFileGiven ? CALLER_TOKEN : withoutDedicatedToken(e.getMessage(), false);
        }
        if (identity.isAnybody() || !identity.isAdministrator()) {
            return CALLER_TOKEN;
        }
        return tokenFileGiven
                ? withWarning("the schedule uses an administrator's token and will fail when that token"
                        + " expires. To give the schedule a dedicated token, run raftkvctl login and"
                        + " reinstall the schedule without --token-file")
                : new ScheduleCredentials(Optional.of(token), true, Optional.empty());
    }

    /**
     * Falls back to the caller's token, with a warning.
     *
     * @param reason why the schedule gets no dedicated token
     * @param tokenFileGiven whether the operator specified a token file
     */
    static ScheduleCredentials withoutDedicatedToken(String reason, boolean tokenFileGiven) {
        return withWarning("the schedule uses your token and will fail when that token expires. To give the schedule a"
                + " dedicated token, reinstall it" + (tokenFileGiven ? " without --token-file" : "")
                + " after resolving this problem: " + reason);
    }

    private static ScheduleCredentials withWarning(String warning) {
        return new ScheduleCredentials(Optional.empty(), false, Optional.of(warning));
    }

    /**
     * Warns if a scheduled run uses an admin token. A schedule installed on an unsecured cluster inherits the context's
     * login token when the cluster is secured.
     */
    public static void warnIfAdminToken(Invocation invocation) {
        try {
            if (invocation.globalOptions().explicitTokenFile().isEmpty() && invocation.hasToken()) {
                WhoAmIResponse identity = invocation.client().whoAmI();
                if (identity.kind().equals("token") && identity.isAdministrator()) {
                    invocation.warn("this schedule uses the administrator's token " + identity.name()
                            + " and will fail when that token expires; " + REINSTALL_REMEDY);
                }
            }
        } catch (CtlException ignored) {
            // The backup has succeeded, and the next run checks the token again.
        }
    }

    /** Replaces the remedy if the cluster has rejected a schedule's dedicated token, which a login does not renew. */
    public static CtlException explain(Invocation invocation, CtlException failure) {
        boolean scheduled = invocation
                .globalOptions()
                .explicitTokenFile()
                .filter(ScheduleToken::isTokenFile)
                .isPresent();
        return scheduled && isDeniedByCluster(invocation, failure)
                ? new ScheduleAccessDeniedException(failure)
                : failure;
    }

    /** Returns whether access was denied by the cluster rather than by the repository. */
    public static boolean isDeniedByCluster(Invocation invocation, CtlException failure) {
        if (failure.exitCode() != ExitCode.ACCESS_DENIED) {
            return false;
        }
        try {
            invocation.client().whoAmI();
        } catch (CtlException e) {
            return e.exitCode() == ExitCode.ACCESS_DENIED;
        }
        return failure instanceof AgentException;
    }
}
