package io.raftkv.ctl.feature.playground;

/** The ID and ports of a playground node. */
record PlaygroundNode(String id, int httpPort, int raftPort) {
    private static final String LOOPBACK = "127.0.0.1";

    String httpAddress() {
        return LOOPBACK + ":" + httpPort;
    }

    String raftAddress() {
        return LOOPBACK + ":" + raftPort;
    }

    String url() {
        return "http://" + httpAddress();
    }

    String secureUrl() {
        return "https://" + httpAddress();
    }
}
