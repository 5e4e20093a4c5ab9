package io.raftkv.ctl.service.keys;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.kv.SessionApi;
import io.raftkv.command.ExpiryPolicy;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.base.client.LegacyMessageParser;
import io.raftkv.ctl.base.client.WriteCondition;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.Output;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Checks that a cluster supports TTLs before a command writes them, and warns that their first use prevents a
 * downgrade.
 */
public final class TtlSupportCheck {
    private final Supplier<AgentClient> client;
    private final Output output;
    private final Optional<byte[]> key;
    private final boolean isFirstUse;

    /** @param key any key that gets a TTL; if empty, the cluster is not contacted */
    public TtlSupportCheck(Supplier<AgentClient> client, Output output, Optional<byte[]> key) {
        this.client = client;
        this.output = output;
        this.key = key;
        this.isFirstUse =
                key.isPresent() && !LegacyMessageParser.hasUsedTtl(client.get().version());
    }

    /**
     * @param text {@code null} if the option was not given
     * @throws CtlException if the text is not a valid key TTL
     */
    public static KeyTtl parseTtlOption(String name, String text) {
        if (text == null) {
            return KeyTtl.PERMANENT;
        }
        Duration ttl;
        try {
            ttl = HumanDuration.parse(text);
        } catch (IllegalArgumentException e) {
            throw new CtlException(ExitCode.USAGE, name + ": " + e.getMessage(), null, e);
        }
        if (ttl.compareTo(SessionApi.TTL_MIN) < 0 || ttl.compareTo(ExpiryPolicy.Ttl.MAX) > 0) {
            throw new CtlException(
                    ExitCode.USAGE,
                    name + " must be from 1s to " + HumanDuration.format(ExpiryPolicy.Ttl.MAX) + ": " + text);
        }
        return new KeyTtl.Timed(ttl.toMillis());
    }

    /** Returns the consequences to show in the plan. */
    public List<String> consequences() {
        return isFirstUse
                ? List.of("this is the cluster's first use of a TTL, which prevents a downgrade to version 1.1")
                : List.of();
    }

    /**
     * Verifies TTL support. Call this after confirmation and before any write, so that a cluster without support
     * receives no keys at all. Only a write checks all members, so this method sends a write whose condition never
     * holds.
     *
     * @throws AgentException with {@code NOT_SUPPORTED} if a member is too old
     */
    public void requireSupport() {
        if (!isFirstUse) {
            return;
        }
        try {
            client.get()
                    .put(
                            key.orElseThrow(),
                            new byte[0],
                            WriteCondition.ifRevision(Long.MAX_VALUE),
                            Optional.of(SessionApi.TTL_MIN));
        } catch (AgentException e) {
            if (e.concernsOneKey()) {
                return; // the key's actual write will report this error
            }
            if (e.errorCode() != ErrorCode.CONDITION_FAILED) {
                throw e;
            }
        }
        output.info("first use of a TTL in this cluster: a downgrade to version 1.1 is no longer possible");
    }
}
