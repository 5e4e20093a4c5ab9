package io.raftkv.ctl.lab.campaign;

import io.raftkv.api.ExitCode;
import java.util.Optional;
import java.util.regex.Pattern;

/** The exit code and the combined stdout and stderr of a command on the workstation. */
record CommandResult(String command, int exitCode, String output) {
    private static final int KILLED = 137;

    boolean succeeded() {
        return is(ExitCode.OK);
    }

    boolean is(ExitCode code) {
        return exitCode == code.value();
    }

    boolean wasKilled() {
        return exitCode == KILLED;
    }

    boolean runs(String subcommand) {
        return command.startsWith("raftkvctl " + subcommand);
    }

    long completedSteps() {
        return output.lines().filter(line -> line.startsWith("✓")).count();
    }

    Optional<String> advice() {
        return find("^ *try: (.*(?:\\n {7}\\S.*)*)").map(steps -> steps.replaceAll("\\n +", "; "));
    }

    /** Returns the first command in an error's advice, as an operator would paste it. Only findings have typed actions. */
    Optional<String> advisedCommand() {
        return find("^ *try: (?!if )[^;,#\\n]*?(raftkvctl (?:[^;,#(\\n]|,(?! ))*)")
                .or(() -> find("^error: .*Remedy: to add it back, run (raftkvctl replace [\\w-]+)"))
                .map(String::strip)
                .filter(command -> !command.matches(
                        "raftkvctl (status|doctor|health|node logs|lease show|config diff|op show)\\b.*"));
    }

    /** Returns the first group of the pattern's last match in the output. */
    Optional<String> find(String regex) {
        return Pattern.compile(regex, Pattern.MULTILINE)
                .matcher(output)
                .results()
                .map(match -> match.group(1))
                .reduce((first, second) -> second);
    }

    @Override
    public String toString() {
        return "'" + command + "' exited with " + exitCode + ":\n" + output;
    }
}
