package io.raftkv.ctl;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl completion}, which prints a shell's completion script. */
@Command(
        name = "completion",
        description = "Print the completion script for bash, zsh or fish.",
        footer = {
            "source <(raftkvctl completion bash)",
            "raftkvctl completion fish > ~/.config/fish/completions/raftkvctl.fish"
        })
final class CompletionCommand extends CtlCommand {
    @Parameters(paramLabel = "SHELL", description = "One of: ${COMPLETION-CANDIDATES}.")
    private CompletionScript shell;

    @Override
    protected ExitCode run(Invocation invocation) {
        invocation.output().writeRaw(shell.text().getBytes(StandardCharsets.UTF_8));
        return ExitCode.OK;
    }
}
