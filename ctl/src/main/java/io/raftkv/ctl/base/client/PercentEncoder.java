package io.raftkv.ctl.base.client;

import java.net.URLEncoder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Percent-encodes keys and parameters for URLs. Slashes and colons are kept, so that paths stay readable. */
public final class PercentEncoder {
    private PercentEncoder() {}

    /** Returns a key's URL path. The segments "." and ".." are encoded so that proxies do not resolve them. */
    static String encodePath(byte[] key) {
        String path = "/keys/" + encode(key);
        return path.replaceAll("/\\.(?=/|$)", "/%2E").replaceAll("/\\.\\.(?=/|$)", "/%2E%2E");
    }

    /** Encodes a query parameter's value. */
    public static String encodeQuery(String text) {
        return encode(text, StandardCharsets.UTF_8);
    }

    static String encode(byte[] key) {
        // ISO 8859-1 maps each byte to one character and back, so the key need not be UTF-8.
        return encode(new String(key, StandardCharsets.ISO_8859_1), StandardCharsets.ISO_8859_1);
    }

    private static String encode(String text, Charset charset) {
        return URLEncoder.encode(text, charset)
                .replace("+", "%20")
                .replace("%2F", "/")
                .replace("%3A", ":");
    }
}
