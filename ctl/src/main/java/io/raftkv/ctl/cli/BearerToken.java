package io.raftkv.ctl.cli;

import io.raftkv.api.ExitCode;
import io.raftkv.api.TokenSecret;
import io.raftkv.config.Values;
import io.raftkv.ctl.output.CtlException;
import java.util.Optional;
import java.util.regex.Pattern;

/** A secret as people store it: with a line end of Windows, in quotes, or copied with the name of its scheme. */
public final class BearerToken {
    private static final Pattern SCHEME = Pattern.compile("(?i)^(authorization\\s*:\\s*)?bearer\\s+");

    private BearerToken() {}

    /** @return empty if the text does not hold one token */
    static Optional<String> in(String text) {
        String token = bare(SCHEME.matcher(bare(text)).replaceFirst(""));
        boolean isVisible = token.chars().allMatch(each -> each > ' ' && each < 127);
        boolean isOpen = token.matches("[\"'].*|.*[\"']");
        return token.isEmpty() || !isVisible || isOpen ? Optional.empty() : Optional.of(token);
    }

    /**
     * @param place where the text is from, for the message
     * @throws CtlException if it is no token, or one that has lost or gained something
     */
    public static String in(String text, String place) {
        String token = in(text).orElseThrow(() -> new CtlException(
                ExitCode.ACCESS_DENIED, place + " does not hold a token: it must be one line of visible characters"));
        if (TokenSecret.looksLikeOne(token) && !TokenSecret.isWhole(token)) {
            throw new CtlException(
                    ExitCode.ACCESS_DENIED, place + " does not hold a whole token; was it cut when it was copied?");
        }
        return token;
    }

    private static String bare(String text) {
        return Values.bare(text).strip();
    }
}
