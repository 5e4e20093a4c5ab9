package io.raftkv.node.member;

import io.raftkv.api.node.NodeDescription;

/** Creates node descriptions with default values for tests that do not depend on the details. */
public final class TestNodeDescriptions {
    private TestNodeDescriptions() {}

    public static NodeDescription called(String id) {
        return at(id, id + ":7000", null);
    }

    public static NodeDescription at(String id, String address, String http) {
        return new NodeDescription(id, address, http, "i", 1, "test", null);
    }
}
