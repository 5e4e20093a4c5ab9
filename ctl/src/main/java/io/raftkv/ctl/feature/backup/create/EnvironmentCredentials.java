package io.raftkv.ctl.feature.backup.create;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.RemoteStorageException;
import io.raftkv.ctl.cli.Invocation;
import java.util.Optional;

/** Identifies credentials that come from environment variables, which a running process cannot read again. */
record EnvironmentCredentials(Invocation invocation, RepositoryAddress repository) {
    private static final String S3_KEY = "AWS_ACCESS_KEY_ID";
    private static final String TOKEN = "RAFTKVCTL_TOKEN";

    /** Returns the variable that holds the credential, if the failure is a rejection of such a credential. */
    Optional<String> rejectedBy(Exception failure) {
        if (CtlException.exitCodeOf(failure) != ExitCode.ACCESS_DENIED) {
            return Optional.empty();
        }
        if (failure instanceof RemoteStorageException
                && repository.scheme().equals(Optional.of("s3"))
                && !repository.settings().containsKey("profile")) {
            return ifSet(S3_KEY);
        }
        boolean fromAgent = failure instanceof AgentException || failure.getCause() instanceof AgentException;
        return fromAgent
                        && invocation
                                .globalOptions()
                                .tokenFile(invocation.environment())
                                .isEmpty()
                ? ifSet(TOKEN)
                : Optional.empty();
    }

    private Optional<String> ifSet(String variable) {
        return invocation.environment().getOrDefault(variable, "").isBlank() ? Optional.empty() : Optional.of(variable);
    }
}
