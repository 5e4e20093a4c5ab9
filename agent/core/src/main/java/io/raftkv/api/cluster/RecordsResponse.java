package io.raftkv.api.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.SortedMap;

/** The response to {@code GET /admin/records}: the records by name. */
public record RecordsResponse(SortedMap<String, ClusterRecord<JsonNode>> records) {}
