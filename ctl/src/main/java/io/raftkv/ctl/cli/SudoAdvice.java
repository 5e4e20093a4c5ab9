package io.raftkv.ctl.cli;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.ContextStore;
import io.raftkv.ctl.base.host.HostCommand;
import io.raftkv.ctl.base.output.BestEffort;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.util.ShellCommand;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Explains a failure that occurs because sudo resets {@code HOME}, which hides the user's context file. */
record SudoAdvice(Invocation invocation, CommandSpec command) {
    private static final int PASSWD_HOME_FIELD = 5;

    /** Replaces the failure's remedy if the invoking user's context file has what the command is missing. */
    CtlException applyTo(CtlException failure) {
        String user = invocation.environment().getOrDefault("SUDO_USER", "");
        if (user.isEmpty()) {
            return failure;
        }
        return BestEffort.find(() -> homeOf(user).filter(home -> isExplainedBy(storeIn(home), failure)))
                .map(home -> explain(failure, user, home))
                .orElse(failure);
    }

    /** Looks up the home directory, which sudo exports only since version 1.9.16. */
    private Optional<String> homeOf(String user) {
        return Optional.ofNullable(invocation.environment().get("SUDO_HOME")).or(() -> {
            String[] fields = invocation
                    .hosts()
                    .thisMachine()
                    .run(HostCommand.of("getent", "passwd", user))
                    .text()
                    .split(":", -1);
            return fields.length > PASSWD_HOME_FIELD ? Optional.of(fields[PASSWD_HOME_FIELD]) : Optional.empty();
        });
    }

    private ContextStore storeIn(String home) {
        Map<String, String> environment = new HashMap<>(invocation.environment());
        environment.put("HOME", home);
        return invocation.globalOptions().contextStore(environment);
    }

    private boolean isExplainedBy(ContextStore userStore, CtlException failure) {
        ContextStore rootStore = invocation.contextStore();
        Optional<String> context = invocation.globalOptions().contextName();
        boolean lacksContext = hasContext(userStore, context) && !hasContext(rootStore, context);
        if (failure.code().equals("UNREACHABLE")) {
            return lacksContext && invocation.context().equals(Context.LOCAL);
        }
        boolean lacksRepository = hasRepository(userStore) && !hasRepository(rootStore);
        return (failure.exitCode() == ExitCode.NOT_FOUND || failure.exitCode() == ExitCode.USAGE)
                && (lacksRepository || (lacksContext && context.isPresent()));
    }

    private static boolean hasContext(ContextStore store, Optional<String> name) {
        return store.contexts().stream()
                .anyMatch(each -> name.map(each.name()::equals).orElse(true));
    }

    private boolean hasRepository(ContextStore store) {
        OptionSpec option = command.findOption("--repo");
        return option != null
                && store.repositories().stream()
                        .anyMatch(each -> option.stringValues().isEmpty()
                                || option.stringValues().contains(each.name()));
    }

    private CtlException explain(CtlException failure, String user, String home) {
        return new CtlException(
                failure.exitCode(),
                failure.getMessage() + "; sudo resets HOME, which hides " + user + "'s context file",
                "sudo HOME=" + ShellCommand.quote(home) + " " + CommandLineRedactor.forShell(command),
                failure) {
            private static final long serialVersionUID = 1L;

            @Override
            public String code() {
                return failure.code();
            }
        };
    }
}
