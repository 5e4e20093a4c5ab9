package io.raftkv.api.access;

import java.util.regex.Pattern;

/** What {@code /admin/tokens} and {@code /whoami} take and answer. No secret is among it, only hashes. */
public final class TokenApi {
    /** The version of the format {@code access} in which tokens are stored. Version 1 has none. */
    public static final int FORMAT_VERSION = 2;

    public static final String FORMAT = "access";
    public static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,63}");
    public static final int TOKENS_MAX = 10_000;
    public static final int GRANTS_MAX = 16;
    public static final int PREFIX_BYTES_MAX = 256;

    /** In a restored data directory: a {@link TokensResponse}, which takes the place of the tokens of the backup. */
    public static final String PRESERVED_TOKENS_FILE = "tokens.json";

    private TokenApi() {}
}
