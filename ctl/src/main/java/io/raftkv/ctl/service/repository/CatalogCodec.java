package io.raftkv.ctl.service.repository;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.Json;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.CorruptCatalogException;
import io.raftkv.util.Sha256;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * Encodes a catalog entry as one line of JSON, followed by {@code sha256} and that line's digest. The format is
 * human-readable, {@code head -n 1} extracts the JSON, and bit flips are detected.
 */
final class CatalogCodec {
    static final int FORMAT_VERSION = 1;
    private static final String CHECKSUM_PREFIX = "sha256 ";

    private CatalogCodec() {}

    static byte[] encode(CatalogEntry entry) {
        ObjectNode json = Json.mapper().createObjectNode();
        json.put("format_version", FORMAT_VERSION);
        json.setAll((ObjectNode) Json.mapper().valueToTree(entry));
        byte[] line = Json.bytes(json);
        String text = new String(line, StandardCharsets.UTF_8) + "\n" + CHECKSUM_PREFIX + Sha256.of(line) + "\n";
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Decodes an entry.
     *
     * @throws CorruptCatalogException if the entry is corrupt or was written by a newer version
     */
    static CatalogEntry decode(String name, byte[] bytes) throws CorruptCatalogException {
        String text = new String(bytes, StandardCharsets.UTF_8);
        int end = text.indexOf('\n');
        if (end < 0 || !text.endsWith("\n")) {
            throw new CorruptCatalogException(name, "it is truncated");
        }
        byte[] line = text.substring(0, end).getBytes(StandardCharsets.UTF_8);
        if (!text.substring(end + 1).equals(CHECKSUM_PREFIX + Sha256.of(line) + "\n")) {
            throw new CorruptCatalogException(name, "its checksum does not match its content");
        }
        try {
            JsonNode json = Json.mapper().readTree(line);
            int version = json.path("format_version").asInt();
            if (version != FORMAT_VERSION) {
                throw new CorruptCatalogException(
                        name, "format version " + version + ", but this version supports " + FORMAT_VERSION);
            }
            return Json.mapper().treeToValue(json, CatalogEntry.class);
        } catch (CorruptCatalogException e) {
            throw e;
        } catch (IOException | IllegalArgumentException e) {
            throw new CorruptCatalogException(name, "it is not a catalog entry");
        }
    }
}
