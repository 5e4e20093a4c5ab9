package io.raftkv.ctl.feature.kv.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.service.keys.KeyRecord;
import io.raftkv.ctl.service.keys.LosslessUtf8;
import io.raftkv.util.Check;
import java.util.Base64;
import java.util.Locale;

/** The key-value store that produced an export. */
public enum SourceStoreKind {
    RAFTKV,
    ETCD,
    CONSUL;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the remedy for a file that is not a usable export from this store. */
    String exportAdvice() {
        return switch (this) {
            case RAFTKV -> "export the keys from a running cluster: raftkvctl kv export export.json";
            case ETCD -> "export the keys from a running etcd: etcdctl get \"\" --prefix --write-out=json >export.json";
            case CONSUL -> "export the keys from a running Consul: consul kv export >export.json";
        };
    }

    KeyRecord read(JsonNode record) {
        return switch (this) {
            case RAFTKV -> KeyRecord.parse(record);
            case ETCD -> {
                Check.argument(record.has("mod_revision"), "not an etcd record: it has no mod_revision");
                yield new KeyRecord(base64(record, "key"), base64(record, "value"), 0, KeyTtl.PERMANENT);
            }
            case CONSUL -> {
                Check.argument(record.has("flags"), "not a Consul record: it has no flags");
                byte[] key = LosslessUtf8.encode(record.path("key").asText(""));
                yield new KeyRecord(
                        key,
                        base64(record, "value"),
                        0,
                        KeyTtl.PERMANENT,
                        KeyRecord.flagsOf(record).orElse(0L));
            }
        };
    }

    /** Returns whether a record that was read as plain text could also be in this store's format. */
    boolean mayHaveWritten(JsonNode record) {
        return switch (this) {
            case RAFTKV -> true;
            case ETCD -> record.has("mod_revision") && isBase64(record, "key") && isBase64(record, "value");
            case CONSUL -> record.has("flags") && !record.has("encoding") && isBase64(record, "value");
        };
    }

    /** Decodes a base64 field. A missing field is empty, because etcd omits empty values. */
    private static byte[] base64(JsonNode record, String field) {
        try {
            return KeyRecord.base64(record.path(field).asText(""));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("the " + field + " is not base64, which this export format requires", e);
        }
    }

    private static boolean isBase64(JsonNode record, String field) {
        String text = record.path(field).asText("");
        try {
            return text.length() % 4 == 0 && Base64.getDecoder().decode(text) != null;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
