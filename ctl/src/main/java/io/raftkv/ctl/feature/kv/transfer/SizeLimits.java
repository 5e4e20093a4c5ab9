package io.raftkv.ctl.feature.kv.transfer;

import io.raftkv.api.node.ConfigResponse;
import io.raftkv.api.node.RequestLimits;
import io.raftkv.config.ValueParsers;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.keys.KeyRecord;
import java.util.Optional;

/**
 * The largest key and value that a cluster accepts.
 *
 * @param confirmed false if the defaults are assumed, because the agent's configuration could not be read
 */
record SizeLimits(long keyBytes, long valueBytes, boolean confirmed) {
    private static final String KEY_SETTING = "limits.max_key_size";
    private static final String VALUE_SETTING = "limits.max_request_size";
    private static final SizeLimits DEFAULTS = new SizeLimits(4 << 10, 1 << 20, false);

    static SizeLimits of(Invocation invocation) {
        try {
            AgentClient client = invocation.client();
            RequestLimits limits = client.version().limits();
            if (limits != null) {
                return new SizeLimits(limits.maxKeyBytes(), limits.maxRequestBytes(), true);
            }
            // A 1.6.0 agent shows its limits only to an admin, and audits another token's attempt as a denial.
            if (!client.whoAmI().isAdministrator()) {
                return DEFAULTS;
            }
            ConfigResponse config = client.config();
            return new SizeLimits(
                    config.value(KEY_SETTING).map(ValueParsers::sizeBytes).orElse(DEFAULTS.keyBytes),
                    config.value(VALUE_SETTING).map(ValueParsers::sizeBytes).orElse(DEFAULTS.valueBytes),
                    true);
        } catch (CtlException unavailable) {
            return DEFAULTS;
        }
    }

    /** Names the record's key and the limit that it exceeds, if any. */
    Optional<String> violation(TransferRecord item) {
        if (item.key().length > keyBytes) {
            return Optional.of(describe(item, "the key ", item.key().length, KEY_SETTING, keyBytes));
        }
        if (item.value().length > valueBytes) {
            return Optional.of(describe(item, "the value of ", item.value().length, VALUE_SETTING, valueBytes));
        }
        return Optional.empty();
    }

    private String describe(TransferRecord item, String part, int bytes, String setting, long limit) {
        return item.origin() + ": " + part + KeyRecord.displayName(item.key()) + " has " + bytes + " bytes, but "
                + setting + " is " + limit + (confirmed ? "" : " by default (the cluster's setting could not be read)");
    }
}
