package io.raftkv.ctl.feature.kv.transfer;

import static io.raftkv.ctl.feature.kv.syntax.ExpiryFormat.keys;
import static io.raftkv.util.ShellCommand.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.kv.KeyFlags;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Hazard;
import io.raftkv.ctl.service.keys.KeyRecord;
import io.raftkv.util.Check;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Decodes a file's JSON records in the format of the store that exported them. etcd and Consul exports use base64
 * without declaring it. Only a complete etcd response is unambiguous, because a file of individual records may have
 * been decoded since its export. If all records could be base64, the user must specify the format, because a wrong
 * guess would write wrong values.
 */
public final class ExportDecoder {

    /** The character that Consul exports in place of a non-text byte. */
    private static final char REPLACEMENT_CHARACTER = '\uFFFD';

    /** Fields that are imported, have their own check, or hold only a store's metadata. */
    private static final Set<String> KNOWN_FIELDS = Set.of(
            "key",
            "value",
            "encoding",
            "key_encoding",
            "revision",
            "ttl_ms",
            "expires_in_ms",
            "session",
            "lease",
            "flags",
            "create_revision",
            "mod_revision",
            "version",
            "lockindex",
            "createindex",
            "modifyindex");

    private static final int IGNORED_FIELDS_MAX = 10;
    private static final Pattern TTL_FIELD = Pattern.compile("(?i:(?<![a-z])ttl|expir)|Ttl|TTL");

    private final Set<String> ignoredFields = new LinkedHashSet<>();
    private final String name;
    private final ImportFileOptions options;
    private final Set<SourceStoreKind> candidateFormats = EnumSet.of(SourceStoreKind.ETCD, SourceStoreKind.CONSUL);
    private String ttlField;
    private boolean fromEtcd;
    private long withValue;
    private long leased;
    private long sessionKeys;
    private long withInvalidFlags;
    private long withReplacedKey;
    private long omittedByLimit;

    /** @param name the file name used in messages */
    ExportDecoder(String name, ImportFileOptions options) {
        this.name = name;
        this.options = options;
    }

    /**
     * @param inEtcdResponse whether the record is part of an etcd response
     * @return empty if the record is skipped
     * @throws IllegalArgumentException if the JSON is not a valid record
     */
    Optional<KeyRecord> read(JsonNode record, boolean inEtcdResponse) {
        // Only Consul's API response has these two fields. Its export has neither.
        boolean fromConsul = record.has("lockindex") && record.has("createindex");
        SourceStoreKind store = options.store()
                .orElse(
                        inEtcdResponse
                                ? SourceStoreKind.ETCD
                                : fromConsul ? SourceStoreKind.CONSUL : SourceStoreKind.RAFTKV);
        if (record instanceof ObjectNode fields && fields.has("mod_revision") && !fields.has("value")) {
            fields.put("value", ""); // etcd omits empty values
            fromEtcd = true;
        }
        KeyRecord item = store.read(record);
        record.fieldNames().forEachRemaining(field -> {
            if (!KNOWN_FIELDS.contains(field) && record.hasNonNull(field)) {
                if (TTL_FIELD.matcher(field).find()) {
                    ttlField = field;
                } else if (ignoredFields.size() < IGNORED_FIELDS_MAX) {
                    ignoredFields.add(field);
                }
            }
        });
        withValue += item.value().length > 0 ? 1 : 0;
        withInvalidFlags += KeyRecord.flagsOf(record).isEmpty() ? 1 : 0;
        if (store == SourceStoreKind.ETCD) {
            fromEtcd = true;
        } else if (store == SourceStoreKind.CONSUL) {
            withReplacedKey += record.path("key").asText("").indexOf(REPLACEMENT_CHARACTER) >= 0 ? 1 : 0;
        }
        candidateFormats.removeIf(other -> store != SourceStoreKind.RAFTKV || !other.mayHaveWritten(record));
        if (item.isOfSession()) {
            sessionKeys++;
            return Optional.empty();
        }
        // A file that was decoded after its export still has these fields, so the declared store is irrelevant.
        boolean isLeased = record.path("lease").asLong(0) != 0
                || !record.path(KeyRecord.SESSION).asText("").isEmpty();
        if (!isLeased || !item.life().equals(KeyTtl.PERMANENT)) {
            return Optional.of(item);
        }
        leased++;
        return options.skipLeased()
                ? Optional.empty()
                : Optional.of(new KeyRecord(item.key(), item.value(), item.revision(), options.leased(), item.flags()));
    }

    /** Converts a known field's name to lower case, and leaves other names as they are for warnings. */
    static String fieldName(String written) {
        String name = written.toLowerCase(Locale.ROOT);
        return KNOWN_FIELDS.contains(name) ? name : written;
    }

    /** @param rest the etcd response's fields other than its records */
    void endEtcdResponse(JsonNode rest, long records) {
        Check.argument(!rest.has("key"), "the object has both a key and an etcd response's field 'kvs'");
        omittedByLimit = rest.path("more").asBoolean(false)
                ? Math.max(1, rest.path("count").asLong(0) - records)
                : 0;
        if (omittedByLimit > 0 && options.prune()) {
            throw CtlException.refused(
                    describeOmitted() + "; --prune would delete the missing keys", SourceStoreKind.ETCD.exportAdvice());
        }
    }

    private String describeOmitted() {
        return keys(omittedByLimit, "is", "are") + " missing from the export, which was created with --limit";
    }

    /**
     * Checks the file after its last record.
     *
     * @throws CtlException if the format is ambiguous, or the import would not preserve the source's keys
     */
    void finish() {
        if (fromEtcd && withValue == 0 && !options.accepted().contains(Hazard.EMPTY_VALUES)) {
            throw Hazard.EMPTY_VALUES.refusal(
                    ExitCode.USAGE,
                    name + ": no key has a value; the export may have been created with etcdctl get --keys-only",
                    SourceStoreKind.ETCD.exportAdvice());
        }
        if (options.store().isEmpty() && (withValue > 0 || fromEtcd) && !candidateFormats.isEmpty()) {
            SourceStoreKind other = candidateFormats.iterator().next();
            throw CtlException.usage(
                    name + ": the format is ambiguous: the values may be plain text, or base64 as exported by " + other,
                    command("--from=%s to decode the values, or --from=raftkv to import them unchanged", other));
        }
        checkCompleteness();
        if (leased > 0 && !hasLeaseOption()) {
            options.refuseUnlessAccepted(
                    Hazard.LOST_TTL,
                    name + ": " + keys(leased, "has", "have")
                            + " an etcd lease or a Consul session, and would never expire",
                    "add --skip-leased to omit these keys, or --lease-ttl TIME to give them a TTL");
        }
        if (ttlField != null) {
            options.refuseUnlessAccepted(
                    Hazard.LOST_TTL,
                    name + ": the field " + ttlField + " is unknown, so its keys would never expire",
                    "to set a TTL, write " + KeyRecord.TTL + " in milliseconds");
        }
    }

    private void checkCompleteness() {
        if (omittedByLimit > 0) {
            options.refuseUnlessAccepted(Hazard.INCOMPLETE, describeOmitted(), SourceStoreKind.ETCD.exportAdvice());
        }
        if (withInvalidFlags > 0) {
            options.refuseUnlessAccepted(
                    Hazard.INCOMPLETE,
                    keys(withInvalidFlags, "has", "have") + " invalid flags, which cannot be imported",
                    "correct the flags, which must be " + KeyFlags.RANGE);
        }
        if (withReplacedKey > 0) {
            options.refuseUnlessAccepted(
                    Hazard.INCOMPLETE,
                    keys(withReplacedKey, "has", "have") + " the character U+FFFD in the name, which Consul exports in"
                            + " place of bytes that are not text",
                    "rename these keys in Consul, and export again");
        }
    }

    private boolean hasLeaseOption() {
        return options.skipLeased() || !options.leased().equals(KeyTtl.PERMANENT);
    }

    /** Returns warnings about input that is not imported. The list is complete after the last record. */
    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (leased == 0 && hasLeaseOption() && options.store().equals(Optional.of(SourceStoreKind.CONSUL))) {
            warnings.add("no key in " + name + " has a session: consul kv export omits sessions, but"
                    + " GET /v1/kv/?recurse includes them");
        }
        long skipped = sessionKeys + (options.skipLeased() ? leased : 0);
        if (skipped > 0) {
            warnings.add(
                    keys(skipped, "has a lease or session and is", "have a lease or session and are") + " skipped");
        }
        if (!ignoredFields.isEmpty()) {
            warnings.add("these fields are not imported: " + String.join(", ", ignoredFields));
        }
        return warnings;
    }
}
