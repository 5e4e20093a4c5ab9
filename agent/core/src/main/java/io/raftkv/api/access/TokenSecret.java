package io.raftkv.api.access;

import io.raftkv.util.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.zip.CRC32;

/**
 * The secret of a token: {@code raftkv_}, 30 random letters and digits (178 bits), and their CRC-32 in six more. Scanners can
 * find it by its form, and a client can tell that it was cut. Nobody can guess it, so a fast hash is enough to store it.
 */
public final class TokenSecret {
    private static final String PREFIX = "raftkv_";
    private static final String DIGITS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    private static final int RANDOM_DIGITS = 30;
    private static final int CHECKSUM_DIGITS = 6;

    private TokenSecret() {}

    public static String random() {
        SecureRandom random = new SecureRandom();
        StringBuilder digits = new StringBuilder();
        random.ints(RANDOM_DIGITS, 0, DIGITS.length()).forEach(digit -> digits.append(DIGITS.charAt(digit)));
        return of(digits.toString());
    }

    static String of(String randomDigits) {
        CRC32 crc = new CRC32();
        crc.update(randomDigits.getBytes(StandardCharsets.UTF_8));
        char[] checksum = new char[CHECKSUM_DIGITS];
        long rest = crc.getValue();
        for (int i = CHECKSUM_DIGITS - 1; i >= 0; i--, rest /= DIGITS.length()) {
            checksum[i] = DIGITS.charAt((int) (rest % DIGITS.length()));
        }
        return PREFIX + randomDigits + new String(checksum);
    }

    /** Whether a credential is meant to be one, and is no JWT. */
    public static boolean hasTokenPrefix(String credential) {
        return credential.startsWith(PREFIX);
    }

    /** Whether nothing was cut off, added or mistyped. */
    public static boolean hasValidChecksum(String credential) {
        int end = PREFIX.length() + RANDOM_DIGITS;
        return credential.length() == end + CHECKSUM_DIGITS
                && credential.equals(of(credential.substring(PREFIX.length(), end)));
    }

    /** What the cluster stores. */
    public static String hash(String secret) {
        return Sha256.of(secret.getBytes(StandardCharsets.UTF_8));
    }
}
