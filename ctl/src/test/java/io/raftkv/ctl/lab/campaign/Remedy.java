package io.raftkv.ctl.lab.campaign;

import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The primary remedy in a piece of printed advice: its text before the first alternative or explanation.
 *
 * @param text an instruction, which may end with a command
 */
record Remedy(String text) {
    private static final Pattern END = Pattern.compile(";|, or |, then |, and then | {3}| \\(");
    private static final Pattern COMMAND = Pattern.compile("raftkvctl [^,]*(,\\S[^,]*)*");
    private static final Pattern THEN = Pattern.compile("[,;] (?:and )?then:? ");
    private static final Pattern ALTERNATIVE = Pattern.compile(";(?! then)|, or | {3}");
    private static final Pattern IF_LOST = Pattern.compile("if ([^:;]*) permanently lost: ");

    private static final String DIAGNOSIS =
            "raftkvctl (status|doctor|health|node logs|lease show|config diff|op show)\\b";

    /** Assumes that no host is lost permanently. A diagnostic command that only precedes the remedy is skipped. */
    static Remedy primary(String advice) {
        return new Remedy(
                END.split(ifNoHostIsLost(advice).replaceFirst("^" + DIAGNOSIS + "[^;]*; then", ""), -1)[0].strip());
    }

    /** Returns all steps of the first alternative that applies if the given hosts are lost permanently. */
    static List<Remedy> steps(String advice, List<String> lostHosts) {
        Matcher condition = IF_LOST.matcher(advice);
        String chosen = ifNoHostIsLost(advice);
        if (condition.find() && isMet(condition.group(1), lostHosts)) {
            String preparation = advice.substring(0, condition.start());
            chosen = (preparation.endsWith("then: ") ? preparation : "") + advice.substring(condition.end());
        }
        return THEN.splitAsStream(ALTERNATIVE.split(chosen, -1)[0])
                .map(Remedy::primary)
                .toList();
    }

    private static boolean isMet(String subject, List<String> lostHosts) {
        return !lostHosts.isEmpty()
                && Deployment.AGED_HOSTS.stream().filter(subject::contains).allMatch(lostHosts::contains);
    }

    private static String ifNoHostIsLost(String advice) {
        return advice.replaceFirst("(^|(?<=then: ))" + IF_LOST + ".*; otherwise,? ", "");
    }

    boolean asksForRepetition() {
        return text.matches("(repeat (the|this) command|run (the|this) command again).*");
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
