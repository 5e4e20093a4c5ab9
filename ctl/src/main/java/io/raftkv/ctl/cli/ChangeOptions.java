package io.raftkv.ctl.cli;

import java.util.Optional;
import picocli.CommandLine.Option;

/** The {@code --dry-run}, {@code --yes} and {@code --confirm} options of commands that make changes. */
public final class ChangeOptions {
    @Option(names = "--dry-run", description = "Show the plan without making changes.")
    private boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            description =
                    "Skip the confirmation prompt. If the prompt asks you to type a name, use --confirm" + " instead.")
    private boolean yes;

    @Option(
            names = "--confirm",
            paramLabel = "NAME",
            description = "Confirm without a prompt when the command asks you to type a name, such as the name"
                    + " of a protected context.")
    private String confirm;

    public boolean dryRun() {
        return dryRun;
    }

    void switchToDryRun() {
        dryRun = true;
    }

    public boolean yes() {
        return yes;
    }

    public Optional<String> confirm() {
        return Optional.ofNullable(confirm);
    }
}
