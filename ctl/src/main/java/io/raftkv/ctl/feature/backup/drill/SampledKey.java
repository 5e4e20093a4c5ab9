package io.raftkv.ctl.feature.backup.drill;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * A key selected by {@code raftkv-agent offline hash --sample}.
 *
 * @param encoding {@code utf8}, or {@code base64} for a binary key
 */
record SampledKey(String key, String encoding, long revision) {
    byte[] bytes() {
        return encoding.equals("base64") ? Base64.getDecoder().decode(key) : key.getBytes(StandardCharsets.UTF_8);
    }

    String displayName() {
        return encoding.equals("base64") ? "base64:" + key : key;
    }
}
