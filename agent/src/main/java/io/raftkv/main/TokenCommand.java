package io.raftkv.main;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.Role;
import io.raftkv.config.AgentConfig;
import io.raftkv.config.ConfigLoader;
import io.raftkv.config.ConfigSources;
import io.raftkv.config.EnvironmentFileReader;
import io.raftkv.config.InvalidConfigException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code raftkv-agent token} command, which prints a JWT signed with this host's secret. */
@Command(
        name = "token",
        description = {
            "Print a JWT signed with this host's JWT secret.",
            "The agent does not need to be running. The JWT is valid on all nodes until it expires, is"
                    + " revoked, or the secret is changed."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  raftkv-agent token alice --role admin --expires 1h"})
final class TokenCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "NAME", description = "The token's subject, which is shown in the audit log.")
    private String name;

    @Option(names = "--role", required = true, paramLabel = "ROLE", description = "read, write or admin.")
    private String role;

    @Option(
            names = "--expires",
            paramLabel = "TIME",
            defaultValue = "90d",
            description = "How long the token is valid (default: ${DEFAULT-VALUE}).")
    private Duration expires;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            defaultValue = "/etc/raftkv/config.yaml",
            description = "Configuration file. The secret is read from this file or from raftkv.env in the same"
                    + " directory (default: ${DEFAULT-VALUE}).")
    private Path config;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help message and exit.")
    private boolean help;

    @Override
    public Integer call() {
        Role granted = Role.ofJwt(role).orElseThrow(() -> usageError("--role must be read, write or admin"));
        if (name.isBlank()) {
            throw usageError("NAME is empty");
        }
        if (expires.toSeconds() < 1) {
            throw usageError("--expires must be at least one second");
        }
        PrintWriter err = spec.commandLine().getErr();
        Optional<Path> file = Optional.of(config);
        AgentConfig loaded;
        try {
            loaded = ConfigLoader.load(new ConfigSources(
                            Map.of(), EnvironmentFileReader.serviceEnvironment(file, System.getenv()), file))
                    .config();
        } catch (InvalidConfigException e) {
            e.problems().forEach(problem -> err.println("raftkv-agent: " + problem));
            return AgentExitCode.FAILURE.value();
        }
        if (loaded.auth().jwtSecrets().isEmpty()) {
            err.println("raftkv-agent: there is no secret to sign with: set RAFTKV_JWT_SECRET in "
                    + config.resolveSibling("raftkv.env") + ", and run this as a user who may read that file");
            return AgentExitCode.FAILURE.value();
        }
        spec.commandLine().getOut().println(Agent.jwts(loaded).sign(name, granted, expires));
        return AgentExitCode.OK.value();
    }

    private ParameterException usageError(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
