package io.raftkv.api.access;

import java.util.regex.Pattern;

/**
 * Definitions for the {@code /admin/tokens} and {@code /whoami} endpoints, whose bodies contain hashes but never
 * secrets.
 */
public final class TokenApi {
    /** The version of the {@code access} format that stores tokens. Version 1 has no tokens. */
    public static final int FORMAT_VERSION = 2;

    public static final String FORMAT = "access";
    public static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,63}");
    public static final int TOKENS_MAX = 10_000;
    public static final int GRANTS_MAX = 16;
    public static final int PREFIX_BYTES_MAX = 256;

    /** The file in a restored data directory whose {@link TokensResponse} replaces the backup's tokens. */
    public static final String PRESERVED_TOKENS_FILE = "tokens.json";

    private TokenApi() {}

    /** Explains why a certificate's token cannot be rotated. */
    public static String certificateRotationRefusal(String name) {
        return "the token '" + name
                + "' uses a client certificate and has no secret to rotate. A renewed certificate with the same common name needs no change. To replace a leaked certificate: raftkvctl runbook show kubernetes";
    }
}
