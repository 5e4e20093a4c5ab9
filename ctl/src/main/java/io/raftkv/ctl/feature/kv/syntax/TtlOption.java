package io.raftkv.ctl.feature.kv.syntax;

import io.raftkv.api.kv.SessionApi;
import io.raftkv.command.ExpiryPolicy;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import java.time.Duration;

/** Parses an option that sets a key's TTL. */
public final class TtlOption {
    private TtlOption() {}

    /**
     * @param text {@code null} if the option was not given
     * @throws CtlException if the text is not a valid key TTL
     */
    public static KeyTtl parse(String name, String text) {
        if (text == null) {
            return KeyTtl.PERMANENT;
        }
        Duration ttl;
        try {
            ttl = HumanDuration.parse(text);
        } catch (IllegalArgumentException e) {
            throw CtlException.usage(name + ": " + e.getMessage(), e);
        }
        if (ttl.compareTo(SessionApi.TTL_MIN) < 0 || ttl.compareTo(ExpiryPolicy.Ttl.MAX) > 0) {
            throw CtlException.usage(
                    name + " must be from 1s to " + HumanDuration.format(ExpiryPolicy.Ttl.MAX) + ": " + text);
        }
        return new KeyTtl.Timed(ttl.toMillis());
    }
}
