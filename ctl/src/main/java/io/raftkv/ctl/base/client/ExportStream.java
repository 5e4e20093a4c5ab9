package io.raftkv.ctl.base.client;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import io.raftkv.api.Json;
import io.raftkv.api.kv.KeysResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Reads the response to {@code GET /export}, one page at a time. */
public final class ExportStream {
    private static final int PAGE_BYTES = 256 << 10;
    private static final ObjectReader KEYS =
            Json.mapper().reader().without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private final StreamedReply reply;
    private final long revision;
    private final JsonParser json;

    ExportStream(StreamedReply reply) throws IOException {
        this.reply = reply;
        this.revision = reply.head()
                .number(KeysResponse.REVISION_HEADER.toLowerCase(Locale.ROOT))
                .orElseThrow(() -> new IOException("the response has no revision"));
        this.json = Json.mapper().createParser(reply.body());
        if (json.nextToken() != JsonToken.START_ARRAY) {
            throw new IOException("the response is not an array");
        }
    }

    public long revision() {
        return revision;
    }

    /**
     * Returns the next keys. The last page closes the connection.
     *
     * @throws UncheckedIOException if the response ends before its closing bracket
     */
    public KeysResponse nextPage() {
        List<JsonNode> keys = new ArrayList<>();
        long end = json.currentLocation().getByteOffset() + PAGE_BYTES;
        try {
            while (json.nextToken() != JsonToken.END_ARRAY) {
                keys.add(KEYS.readTree(json));
                if (json.currentLocation().getByteOffset() > end) {
                    return new KeysResponse(keys, keys.size(), true, "", null, revision);
                }
            }
            reply.connection().close();
            return new KeysResponse(keys, keys.size(), false, null, null, revision);
        } catch (IOException e) {
            reply.connection().close();
            throw new UncheckedIOException(e);
        }
    }
}
