package io.raftkv.api.kv;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/**
 * The response to {@code POST /batch/get}.
 *
 * @param keys one element per requested key, in order: an object as in {@link KeysResponse}, or a JSON null if the key
 *     does not exist
 */
public record BatchGetResponse(List<JsonNode> keys, long revision) {}
