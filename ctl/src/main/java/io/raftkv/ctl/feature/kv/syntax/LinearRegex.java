package io.raftkv.ctl.feature.kv.syntax;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.raftkv.ctl.base.output.CtlException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;

/** Compiles a user's regular expression with RE2/J, which matches in linear time but does not limit the compilation. */
public final class LinearRegex {
    /** Matching recurses at most once for each instruction. */
    private static final int INSTRUCTIONS_MAX = 5_000;

    private static final int EXPANDED_LENGTH_MAX = 250_000;
    /** RE2/J never finishes folding the case of the letters U+1C80 to U+1C88, which its Unicode tables lack. */
    private static final int COMPILE_SECONDS_MAX = 5;

    private static final java.util.regex.Pattern REPETITION =
            java.util.regex.Pattern.compile("(?<group>\\)|\\\\E)?(?<!\\\\x)\\{(?:\\d+,)?(?<count>\\d+),?}");

    private LinearRegex() {}

    /** @param option the option's name, for the error message */
    public static Pattern compile(String option, String regex) {
        if (expandedLength(regex) > EXPANDED_LENGTH_MAX) {
            throw tooComplex(option);
        }
        try {
            Pattern pattern = CompletableFuture.supplyAsync(() -> Pattern.compile(regex, Pattern.MULTILINE))
                    .orTimeout(COMPILE_SECONDS_MAX, TimeUnit.SECONDS)
                    .join();
            if (pattern.programSize() > INSTRUCTIONS_MAX) {
                throw tooComplex(option);
            }
            return pattern;
        } catch (CompletionException e) {
            if (e.getCause() instanceof PatternSyntaxException syntax) {
                throw CtlException.usage(
                        option + " is not a valid expression: " + syntax.getDescription() + ": " + syntax.getPattern(),
                        "use RE2 syntax, which has no backreferences, lookaround or possessive quantifiers");
            }
            throw tooComplex(option);
        }
    }

    /** Returns an upper bound for the length with all repetitions written out. Any repeated group may be nested. */
    private static double expandedLength(String regex) {
        double groupRepetitions = 1;
        double otherRepetitions = 1;
        for (Matcher repetition = REPETITION.matcher(regex); repetition.find(); ) {
            double count = Math.max(1, Double.parseDouble(repetition.group("count")));
            if (repetition.group("group") != null) {
                groupRepetitions *= count;
            } else {
                otherRepetitions = Math.max(otherRepetitions, count);
            }
        }
        return regex.length() * groupRepetitions * otherRepetitions;
    }

    private static CtlException tooComplex(String option) {
        return CtlException.usage(
                option + " is too complex", "use a shorter pattern, smaller ranges, or + instead of {N}");
    }
}
