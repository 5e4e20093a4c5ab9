package io.raftkv.ctl.base.client;

import java.util.Map;

/** A precondition for a write, expressed as HTTP headers. */
public record WriteCondition(Map<String, String> headers) {
    public static final WriteCondition ALWAYS = new WriteCondition(Map.of());
    public static final WriteCondition IF_ABSENT = new WriteCondition(Map.of("If-None-Match", "*"));

    public static WriteCondition ifRevision(long revision) {
        return new WriteCondition(Map.of("If-Match", "\"" + revision + "\""));
    }
}
