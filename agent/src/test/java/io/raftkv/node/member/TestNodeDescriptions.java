package io.raftkv.node.member;

import io.raftkv.api.node.NodeDescription;

/** What a node of that name says of itself, where a test does not care what exactly. */
public final class TestNodeDescriptions {
    private TestNodeDescriptions() {}

    public static NodeDescription called(String id) {
        return at(id, id + ":7000", null);
    }

    public static NodeDescription at(String id, String address, String http) {
        return new NodeDescription(id, address, http, "i", 1, "test", null);
    }
}
