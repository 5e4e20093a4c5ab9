package io.raftkv.api.access;

import io.raftkv.util.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.zip.CRC32;

/**
 * Generates, validates and hashes token secrets. A secret consists of {@code raftkv_}, 30 random letters and digits
 * (178 bits), and a six-character CRC-32. The format lets secret scanners recognize it and clients detect truncation.
 * Because it cannot be guessed, a fast hash is sufficient for storage.
 */
public final class TokenSecretFormat {
    private static final String PREFIX = "raftkv_";
    private static final String DIGITS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    private static final int RANDOM_DIGITS = 30;
    private static final int CHECKSUM_DIGITS = 6;

    private TokenSecretFormat() {}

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

    /** Returns whether a credential appears to be a token secret rather than a JWT. */
    public static boolean hasTokenPrefix(String credential) {
        return credential.startsWith(PREFIX);
    }

    /** Returns whether the length and checksum are correct, which detects truncation and typos. */
    public static boolean hasValidChecksum(String credential) {
        int end = PREFIX.length() + RANDOM_DIGITS;
        return credential.length() == end + CHECKSUM_DIGITS
                && credential.equals(of(credential.substring(PREFIX.length(), end)));
    }

    /** Returns the hash that the cluster stores in place of the secret. */
    public static String hash(String secret) {
        return Sha256.of(secret.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns the hash that a token stores if its client presents a certificate with this common name instead of a secret.
     * No secret has this hash, because the hashed text lacks the prefix.
     */
    public static String certificateHash(String commonName) {
        return hash("certificate:" + commonName);
    }
}
