package io.raftkv.ctl.lab.campaign;

import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The primary remedy in a piece of printed advice: its text before the first alternative or explanation.
 *
 * @param text an instruction, which may end with a command
 */
record Remedy(String text) {
    private static final Pattern END = Pattern.compile(";|, or |, then |, and then | {3}| \\(");
    private static final Pattern COMMAND = Pattern.compile("raftkvctl [^,]*(,\\S[^,]*)*");

    private static final String DIAGNOSIS =
            "raftkvctl (status|doctor|health|node logs|lease show|config diff|op show)\\b";

    /** A diagnostic command that only precedes the actual remedy is skipped. */
    static Remedy primary(String advice) {
        return new Remedy(END.split(advice.replaceFirst("^" + DIAGNOSIS + "[^;]*; then", ""), -1)[0].strip());
    }

    /** Returns the command, unless it only reports. */
    Optional<String> command() {
        return COMMAND.matcher(text)
                .results()
                .map(MatchResult::group)
                .findFirst()
                .filter(command -> !command.matches(DIAGNOSIS + ".*"));
    }
}
