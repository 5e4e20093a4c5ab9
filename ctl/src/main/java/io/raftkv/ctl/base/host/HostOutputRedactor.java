package io.raftkv.ctl.base.host;

import java.util.regex.Pattern;

/** Removes secrets from host output before it reaches the user, a log or a support archive. */
public final class HostOutputRedactor {
    private static final String MASK = "[redacted]";
    private static final Pattern KEY_BLOCK =
            Pattern.compile("-----BEGIN ([A-Z ]*PRIVATE KEY)-----.*?(-----END \\1-----|\\z)", Pattern.DOTALL);
    /** Matches bearer credentials (RFC 6750). JWTs (RFC 7519) are also redacted wherever they appear. */
    private static final Pattern BEARER = Pattern.compile("(?i)(\\b(?:bearer|basic)\\s+)[A-Za-z0-9._~+/=-]{8,}");

    private static final Pattern TOKEN =
            Pattern.compile("\\beyJ[A-Za-z0-9_-]+\\.[A-Za-z0-9_-]+\\.[A-Za-z0-9_-]*|\\braftkv_[0-9A-Za-z]{30,}");
    private static final Pattern ASSIGNMENT =
            Pattern.compile("(?i)([A-Z0-9_.-]*(?:secret|password|passwd|token|api_?key)[A-Z0-9_.-]*[\"']?\\s*[=:]\\s*)"
                    + "(\"[^\"]*\"|'[^']*'|[^\\s,;]+)");
    private static final Pattern URL_PASSWORD = Pattern.compile("(://[^\\s/:@]*:)[^\\s/@]+(@)");

    private HostOutputRedactor() {}

    public static String of(String text) {
        String safe = KEY_BLOCK.matcher(text).replaceAll(MASK);
        safe = BEARER.matcher(safe).replaceAll("$1" + MASK);
        safe = TOKEN.matcher(safe).replaceAll(MASK);
        safe = ASSIGNMENT.matcher(safe).replaceAll("$1" + MASK);
        return URL_PASSWORD.matcher(safe).replaceAll("$1" + MASK + "$2");
    }
}
