package io.raftkv.ctl.service.keys;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.Json;
import io.raftkv.api.kv.KeyFlags;
import io.raftkv.command.ExpiryPolicy;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.util.Check;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A key and its value in the JSON form {@code {"key","value","encoding","revision"}}, used by {@code GET /keys} with
 * values and by each line of an export. {@code key_encoding} appears only if the key is not UTF-8. The remaining TTL is
 * {@code expires_in_ms} in a listing and {@code ttl_ms} in an export. A key that is attached to a session has
 * {@code session}. A held key has {@code holder} in a listing, but not in an export. Flags of 0 are omitted.
 */
public record KeyRecord(byte[] key, byte[] value, long revision, KeyTtl life, long flags) {
    public static final String TTL = "ttl_ms";
    public static final String SESSION = "session";
    private static final String EXPIRES_IN = "expires_in_ms";
    /** A follower's service clock lags, so the follower may report a few seconds more than the maximum TTL. */
    private static final long REMAINING_MILLIS_MAX =
            ExpiryPolicy.Ttl.MAX.plusMinutes(1).toMillis();

    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");
    /** Accepts 3600000.0 and 3.6E6, but not 60.000, whose dot may be a thousands separator. */
    private static final Pattern DECIMAL =
            Pattern.compile("(?![0-9]{1,3}\\.000$)[0-9]{1,18}(\\.[0-9]{1,18})?([eE]\\+?[0-9]{1,2})?");

    private static final int DISPLAY_LENGTH_MAX = 200;

    public KeyRecord(byte[] key, byte[] value, long revision, KeyTtl life) {
        this(key, value, revision, life, 0);
    }

    /** @throws IllegalArgumentException if the JSON is not a valid key record */
    public static KeyRecord parse(JsonNode node) {
        JsonNode value = node.path("value");
        Check.argument(
                !value.isNumber() && !value.isBoolean(),
                "the value %s is not a string: put it in quotation marks",
                value);
        if (!node.isObject()
                || !node.path("key").isTextual()
                || !node.path("value").isTextual()) {
            throw new IllegalArgumentException("expected an object with the string fields key and value");
        }
        return new KeyRecord(
                decode(node.path("key").textValue(), node.path("key_encoding").asText("utf8")),
                decode(node.path("value").textValue(), node.path("encoding").asText("utf8")),
                node.path("revision").asLong(0),
                life(node),
                flagsOf(node).orElse(0L));
    }

    /** Returns a record's flags, which may be a string or a number, or empty if they are invalid. */
    public static Optional<Long> flagsOf(JsonNode node) {
        return node.hasNonNull(KeyFlags.NAME)
                ? KeyFlags.parse(node.get(KeyFlags.NAME).asText().strip())
                : Optional.of(0L);
    }

    private static KeyTtl life(JsonNode node) {
        List<KeyTtl> ttls = new ArrayList<>();
        for (String field : List.of(TTL, EXPIRES_IN)) {
            if (node.hasNonNull(field)) {
                JsonNode remaining = node.get(field);
                ttls.add(timed(field, remaining.isTextual() ? remaining.textValue() : remaining.toString()));
            }
        }
        // Consul uses the same field, but its session IDs are not numeric.
        String session = node.path(SESSION).asText("");
        if (NUMBER.matcher(session).matches()) {
            ttls.add(new KeyTtl.OfSession(session));
        }
        Check.argument(ttls.size() < 2, "a key can have only one of %s, %s and %s", TTL, EXPIRES_IN, SESSION);
        if (!ttls.isEmpty()) {
            return ttls.get(0);
        }
        String holder = node.path("holder").asText("");
        return NUMBER.matcher(holder).matches() ? new KeyTtl.Held(holder) : KeyTtl.PERMANENT;
    }

    private static KeyTtl timed(String field, String millis) {
        double number = DECIMAL.matcher(millis).matches() ? Double.parseDouble(millis) : -1;
        Check.argument(
                number >= 0 && number == Math.rint(number) && (long) number <= REMAINING_MILLIS_MAX,
                "%s is %s, but must be a whole number of milliseconds, at most 366 days; omit it for a"
                        + " key that does not expire",
                field,
                millis);
        return new KeyTtl.Timed((long) number);
    }

    /**
     * Creates a record from separate fields. An empty encoding means text, and an empty TTL means that the key does not
     * expire.
     *
     * @throws IllegalArgumentException if a field does not match its encoding
     */
    public static KeyRecord of(String key, String keyEncoding, String value, String encoding, String ttlMillis) {
        KeyTtl life = ttlMillis.isBlank() ? KeyTtl.PERMANENT : timed(TTL, ttlMillis.strip());
        return new KeyRecord(decode(key, keyEncoding), decode(value, encoding), 0, life);
    }

    /** Formats a key for a message: shortened if it is long, and in base64 if it is not text. */
    public static String displayName(byte[] key) {
        String name = text(key);
        return name.length() > DISPLAY_LENGTH_MAX ? name.substring(0, DISPLAY_LENGTH_MAX) + "..." : name;
    }

    /** Returns a whole key as text, or in base64 if it is not text. */
    public static String text(byte[] key) {
        return LosslessUtf8.decode(key)
                .orElseGet(() -> "base64:" + Base64.getEncoder().encodeToString(key));
    }

    public KeyRecord withRevision(long other) {
        return new KeyRecord(key, value, other, life, flags);
    }

    public KeyRecord withoutValue() {
        return new KeyRecord(key, new byte[0], revision, KeyTtl.PERMANENT);
    }

    public boolean isOfSession() {
        return life instanceof KeyTtl.OfSession;
    }

    private static byte[] decode(String text, String encoding) {
        return switch (encoding.strip().toLowerCase(Locale.ROOT)) {
            case "", "utf8", "utf-8" -> LosslessUtf8.encode(text);
            case "base64" -> base64(text);
            default -> throw new IllegalArgumentException("unknown encoding '" + encoding + "'; use utf8 or base64");
        };
    }

    /** Decodes base64, ignoring whitespace because the base64 utility wraps its output. */
    public static byte[] base64(String text) {
        return Base64.getDecoder().decode(text.replaceAll("\\s+", ""));
    }

    public ObjectNode toJson() {
        ObjectNode node = Json.mapper().createObjectNode();
        LosslessUtf8.decode(key)
                .ifPresentOrElse(
                        text -> node.put("key", text),
                        () -> node.put("key", Base64.getEncoder().encodeToString(key))
                                .put("key_encoding", "base64"));
        LosslessUtf8.decode(value)
                .ifPresentOrElse(
                        text -> node.put("value", text).put("encoding", "utf8"),
                        () -> node.put("value", Base64.getEncoder().encodeToString(value))
                                .put("encoding", "base64"));
        node.put("revision", revision);
        if (flags != 0) {
            node.put(KeyFlags.NAME, KeyFlags.format(flags));
        }
        if (life instanceof KeyTtl.Timed timed) {
            node.put(TTL, timed.leftMillis());
        } else if (life instanceof KeyTtl.OfSession session) {
            node.put(SESSION, session.id());
        }
        return node;
    }
}
