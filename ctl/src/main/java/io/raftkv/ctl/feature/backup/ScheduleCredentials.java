package io.raftkv.ctl.feature.backup;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.access.WhoAmIResponse;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import java.util.Optional;

/**
 * With which token a schedule reaches its cluster. An administrator's can do far more than a backup needs, and that of a login
 * ends within a month.
 *
 * @param own empty if it uses the token of this command, or none
 * @param isNew whether {@code own} has yet to be made
 * @param warning about the token of this command
 */
record ScheduleCredentials(Optional<ScheduleToken> own, boolean isNew, Optional<String> warning) {
    static final ScheduleCredentials CALLER_TOKEN = new ScheduleCredentials(Optional.empty(), false, Optional.empty());
    static final String REINSTALL_REMEDY =
            "run raftkvctl backup schedule install again, with the same options, as an administrator"
                    + " (raftkvctl login --host NODE): the schedule then gets a dedicated token";

    /** @param token that it has, or would get */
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
            if (e instanceof AgentException refused && refused.errorCode() == ErrorCode.UNKNOWN_PATH) {
                return withoutDedicatedToken(
                        "agents of version 1.0 and 1.1 do not support backup tokens", tokenFileGiven);
            }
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
     * @param reason why it gets none of its own
     * @param tokenFileGiven whether the operator named a file
     */
    static ScheduleCredentials withoutDedicatedToken(String reason, boolean tokenFileGiven) {
        return withWarning("the schedule uses your token and will fail when that token expires. To give the schedule a"
                + " dedicated token, reinstall it" + (tokenFileGiven ? " without --token-file" : "")
                + " after resolving this problem: " + reason);
    }

    private static ScheduleCredentials withWarning(String warning) {
        return new ScheduleCredentials(Optional.empty(), false, Optional.of(warning));
    }

    /** For a scheduled run: a schedule of an open cluster takes the token that its context gets when that is closed. */
    static void warnIfAdminToken(Invocation invocation) {
        try {
            if (invocation.globalOptions().explicitTokenFile().isEmpty() && invocation.hasToken()) {
                WhoAmIResponse identity = invocation.client().whoAmI();
                if (identity.kind().equals("token") && identity.isAdministrator()) {
                    invocation.warn("this schedule uses the administrator's token " + identity.name()
                            + " and will fail when that token expires; " + REINSTALL_REMEDY);
                }
            }
        } catch (CtlException ignored) {
            // Agents of version 1.1 do not say, and have no tokens for backups either.
        }
    }

    /** Whether the cluster is who denied access, and not the repository. */
    static boolean isDeniedByCluster(Invocation invocation, CtlException failure) {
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
