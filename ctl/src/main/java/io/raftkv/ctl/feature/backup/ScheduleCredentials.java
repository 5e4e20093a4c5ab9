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
    static final ScheduleCredentials AS_GIVEN = new ScheduleCredentials(Optional.empty(), false, Optional.empty());
    static final String AGAIN =
            "run raftkvctl backup schedule install again, with the same options, as an administrator"
                    + " (raftkvctl login --host NODE): the schedule then gets a dedicated token";

    /** @param token that it has, or would get */
    static ScheduleCredentials choose(Invocation invocation, ScheduleToken token) {
        boolean given = invocation.givenOptions().givenTokenFile().isPresent();
        if (!given && !token.isLost(invocation)) {
            return new ScheduleCredentials(Optional.of(token), false, Optional.empty());
        }
        if (!invocation.hasToken()) {
            return AS_GIVEN;
        }
        WhoAmIResponse who;
        try {
            who = invocation.client().whoAmI();
        } catch (CtlException e) {
            if (e instanceof AgentException refused && refused.errorCode() == ErrorCode.UNKNOWN_PATH) {
                return without("agents of version 1.0 and 1.1 do not support backup tokens", given);
            }
            return given ? AS_GIVEN : without(e.getMessage(), false);
        }
        if (who.isAnybody() || !who.isAdministrator()) {
            return AS_GIVEN;
        }
        return given
                ? warned("the schedule uses an administrator's token and will fail when that token"
                        + " expires. To give the schedule a dedicated token, run raftkvctl login and"
                        + " reinstall the schedule without --token-file")
                : new ScheduleCredentials(Optional.of(token), true, Optional.empty());
    }

    /**
     * @param reason why it gets none of its own
     * @param given whether the operator named a file
     */
    static ScheduleCredentials without(String reason, boolean given) {
        return warned("the schedule uses your token and will fail when that token expires. To give the schedule a"
                + " dedicated token, reinstall it" + (given ? " without --token-file" : "")
                + " after resolving this problem: " + reason);
    }

    private static ScheduleCredentials warned(String warning) {
        return new ScheduleCredentials(Optional.empty(), false, Optional.of(warning));
    }

    /** For a scheduled run: a schedule of an open cluster takes the token that its context gets when that is closed. */
    static void warnOfLogin(Invocation invocation) {
        try {
            if (invocation.givenOptions().givenTokenFile().isEmpty() && invocation.hasToken()) {
                WhoAmIResponse who = invocation.client().whoAmI();
                if (who.kind().equals("token") && who.isAdministrator()) {
                    invocation.warn("this schedule uses the administrator's token " + who.name()
                            + " and will fail when that token expires; " + AGAIN);
                }
            }
        } catch (CtlException cannotTell) {
            // Agents of version 1.1 do not say, and have no tokens for backups either.
        }
    }

    /** Whether the cluster is who denied access, and not the repository. */
    static boolean isRefused(Invocation invocation, CtlException failure) {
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
