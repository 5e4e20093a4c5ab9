package io.raftkv.ctl.feature.config;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.config.AgentConfig;
import io.raftkv.config.ConfigFile;
import io.raftkv.config.ConfigLoader;
import io.raftkv.config.ConfigProblem;
import io.raftkv.config.ConfigSources;
import io.raftkv.config.InvalidConfigException;
import io.raftkv.config.LoadedConfig;
import io.raftkv.config.PortTlsFilesResolver;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.GroupCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.feature.config.ConfigCommand.ConfigValidateCommand;
import io.raftkv.disk.TextFileReader;
import io.raftkv.disk.UserPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Groups the {@code raftkvctl config} subcommands. */
@Command(
        name = "config",
        description = "Validate, compare and change the nodes' configuration.",
        subcommands = {ConfigValidateCommand.class, ConfigDiffCommand.class, ConfigApplyCommand.class})
public final class ConfigCommand extends GroupCommand {
    /** Reads a file on this machine, and rejects it if an agent would. */
    static ConfigFile readValid(Path file) throws IOException {
        ConfigFile read = ConfigFile.read(file.toString(), TextFileReader.bytes(file));
        if (!read.problems().isEmpty()) {
            throw CtlException.usage(
                    "an agent would not start with this file: "
                            + read.problems().get(0),
                    command("raftkvctl config validate %s", file));
        }
        return read;
    }

    /** Implements {@code raftkvctl config validate}. */
    @Command(
            name = "validate",
            description = {
                "Validate an agent's configuration file.",
                "Reads the file as the agent would, including RAFTKV_ environment variables from this"
                        + " shell, and reports each problem with its line number. Exits with code 1 if the file"
                        + " is invalid."
            },
            footer = {"raftkvctl config validate /etc/raftkv/config.yaml"})
    static final class ConfigValidateCommand extends CtlCommand {
        @Parameters(paramLabel = "FILE", description = "The file to check.")
        private Path file;

        private record Problem(String origin, String key, String message) {}

        private record ValidationResult(
                String file,
                boolean valid,
                String nodeId,
                String dataDir,
                List<Problem> problems,
                List<String> warnings) {}

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            if (!Files.isReadable(UserPath.forReading(file))) {
                throw new NoSuchFileException(file.toString());
            }
            try {
                LoadedConfig loaded =
                        ConfigLoader.check(new ConfigSources(Map.of(), invocation.environment(), Optional.of(file)));
                invocation.print(valid(loaded));
                return ExitCode.OK;
            } catch (InvalidConfigException e) {
                invocation.print(invalid(e.problems()));
                return ExitCode.FAILURE;
            }
        }

        private CommandReport valid(LoadedConfig loaded) throws IOException {
            AgentConfig config = loaded.config();
            List<String> warnings = new ArrayList<>(loaded.warnings());
            warnings.addAll(PortTlsFilesResolver.validate(config));
            String dataDir = config.storage().dataDir().toString();
            CommandReport report = CommandReport.of(
                            "ConfigVerdict",
                            new ValidationResult(
                                    file.toString(), true, config.raft().nodeId(), dataDir, List.of(), warnings))
                    .line(file, ": ", Cell.of("valid", TextStyle.GOOD))
                    .line("  node ", config.raft().nodeId(), ", data in ", dataDir)
                    .name(file.toString());
            warnings.forEach(warning -> report.line(Cell.of("  warning: ", TextStyle.WARNING), warning));
            return report;
        }

        private CommandReport invalid(List<ConfigProblem> problems) {
            List<Problem> items = problems.stream()
                    .map(problem -> new Problem(problem.origin(), problem.key(), problem.message()))
                    .toList();
            CommandReport report = CommandReport.of(
                            "ConfigVerdict", new ValidationResult(file.toString(), false, null, null, items, List.of()))
                    .line(
                            file,
                            ": ",
                            Cell.of(
                                    problems.size() + (problems.size() == 1 ? " problem" : " problems"),
                                    TextStyle.BAD));
            problems.forEach(problem -> report.line("  ", problem));
            return report;
        }
    }
}
