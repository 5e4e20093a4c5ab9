package io.raftkv.ctl.access;

import io.raftkv.api.ExitCode;
import io.raftkv.api.TokenApi.WhoAmI;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.NodeArgument;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.tls.ClusterCertificates;
import java.io.IOException;

/** Connects the access commands to the services that manage tokens and certificates. */
final class Credentials {
    private Credentials() {}

    static SelectedContext context(Invocation invocation) {
        return new SelectedContext(invocation::context, invocation::contextStore, invocation::readContextAgain);
    }

    static Login login(Invocation invocation) {
        return new Login(context(invocation), invocation.hosts(), invocation.output(), invocation::timeout, invocation.environment());
    }

    static ContextTls contextTls(Invocation invocation) {
        return new ContextTls(context(invocation), invocation.hosts(), invocation.output(), invocation::timeout);
    }

    static ClusterCertificates certificates(Invocation invocation) {
        return new ClusterCertificates(invocation::contextStore, invocation.hosts(), invocation.output(), invocation.context().name());
    }

    /** Logs in through that host, unless this command has an administrator's token that is not about to end. */
    static void ensureAdministrator(Invocation invocation, String node) throws IOException {
        Login login = login(invocation);
        if (isAdministrator(invocation)) {
            return;
        }
        WhoAmI who = login.throughHostOf(NodeArgument.entry(invocation.context(), node));
        invocation.readContextAgain();
        if (!isAdministrator(invocation)) {
            throw new CtlException(
                    ExitCode.ACCESS_DENIED,
                    "the token that you specified would be rejected after the next rolling restart",
                    "the context now has a valid token: omit --token-file, and unset"
                            + " RAFTKVCTL_TOKEN_FILE and RAFTKVCTL_TOKEN");
        }
        invocation.say("you are logged in as " + who.name() + ", " + Lifetime.until(who.expiresMs()));
    }

    private static boolean isAdministrator(Invocation invocation) {
        if (!invocation.hasToken()) {
            return false;
        }
        WhoAmI who = invocation.client().whoAmI();
        return !who.isAnybody() && who.isAdministrator() && !who.superseded();
    }
}
