package io.raftkv.ctl.cli;

import io.raftkv.api.ExitCode;
import io.raftkv.api.access.TokenSecretFormat;
import io.raftkv.config.ValueParsers;
import io.raftkv.ctl.base.output.CtlException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parses a bearer token from user input, tolerating Windows line endings, quotes and a leading scheme name. */
public final class BearerTokenParser {
    private static final Pattern SCHEME = Pattern.compile("(?i)^(authorization\\s*:\\s*)?bearer\\s+");

    /** A line of an environment file. Trailing equals signs alone are Base64 padding. */
    private static final Pattern ASSIGNMENT = Pattern.compile("(?m)^\\s*(export\\s+)?[A-Za-z_]\\w*\\s*=\\s*[^=\\s]");
    /** A stored token's secret, a JWT, or a random secret in hexadecimal or Base64. */
    private static final Pattern SECRET =
            Pattern.compile("raftkv_[A-Za-z0-9]{20}|eyJ[\\w-]{8,}\\.[\\w-]+\\.|^[A-Za-z0-9]{32,}$|^[\\w+/-]{32,}=+$");

    private BearerTokenParser() {}

    /**
     * Rejects a token that was passed as the path of a token file.
     *
     * @throws CtlException if the path looks like a secret; the message does not repeat it
     */
    static void rejectAsPath(Path file) {
        if (SECRET.matcher(file.toString()).find() && !Files.exists(file)) {
            throw new CtlException(
                    ExitCode.ACCESS_DENIED,
                    "the token file does not exist, and its name looks like a token",
                    "specify a path in --token-file, RAFTKVCTL_TOKEN_FILE or token_file, or the token"
                            + " itself in RAFTKVCTL_TOKEN");
        }
    }

    /** Returns the token, or empty if the text does not contain exactly one. */
    static Optional<String> parse(String text) {
        String token = unquote(SCHEME.matcher(unquote(text)).replaceFirst(""));
        boolean isPrintable = token.chars().allMatch(each -> each > ' ' && each < 127);
        boolean hasUnmatchedQuote = token.matches("[\"'].*|.*[\"']");
        return token.isEmpty() || !isPrintable || hasUnmatchedQuote ? Optional.empty() : Optional.of(token);
    }

    /**
     * Parses and validates a token.
     *
     * @param source the text's source, for error messages
     * @throws CtlException if the text is not a token, or has missing or extra characters
     */
    public static String parse(String text, String source) {
        if (ASSIGNMENT.matcher(unquote(text)).find()) {
            throw new CtlException(
                    ExitCode.ACCESS_DENIED,
                    source + " contains a variable assignment (NAME=VALUE) instead of a token",
                    "keep only the part after the equals sign");
        }
        String token = parse(text)
                .orElseThrow(() -> new CtlException(
                        ExitCode.ACCESS_DENIED,
                        source + " does not contain a token; expected one line of printable characters"));
        if (TokenSecretFormat.hasTokenPrefix(token) && !TokenSecretFormat.hasValidChecksum(token)) {
            throw new CtlException(
                    ExitCode.ACCESS_DENIED,
                    source + " does not contain a complete token; it may have been truncated when it was copied");
        }
        return token;
    }

    private static String unquote(String text) {
        return ValueParsers.unquote(text).strip();
    }
}
