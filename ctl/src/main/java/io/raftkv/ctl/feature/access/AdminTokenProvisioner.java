package io.raftkv.ctl.feature.access;

import io.raftkv.api.ExitCode;
import io.raftkv.api.access.WhoAmIResponse;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.credentials.LoginService;
import java.io.IOException;

/** Obtains an administrator token that remains valid during an access migration or a secret rotation. */
final class AdminTokenProvisioner {
    private AdminTokenProvisioner() {}

    /** Logs in through the node's host, unless this command already has an admin token that has not been superseded. */
    static void ensureAdministrator(Invocation invocation, String node) throws IOException {
        LoginService login = invocation.login();
        if (isAdministrator(invocation)) {
            return;
        }
        WhoAmIResponse who = login.viaHost(invocation.node(node));
        invocation.reloadContext();
        if (!isAdministrator(invocation)) {
            throw new CtlException(
                    ExitCode.ACCESS_DENIED,
                    "the token that you specified would be rejected after the next rolling restart",
                    "the context now has a valid token: omit --token-file, and unset"
                            + " RAFTKVCTL_TOKEN_FILE and RAFTKVCTL_TOKEN");
        }
        invocation.info(
                "you are logged in as " + who.name() + ", " + TokenExpiryOption.describeValidity(who.expiresMs()));
    }

    static boolean isAdministrator(Invocation invocation) {
        if (!invocation.hasToken()) {
            return false;
        }
        WhoAmIResponse who = invocation.client().whoAmI();
        return !who.isAnybody() && who.isAdministrator() && !who.superseded();
    }
}
