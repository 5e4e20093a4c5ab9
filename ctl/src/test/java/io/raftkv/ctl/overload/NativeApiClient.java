package io.raftkv.ctl.overload;

import java.io.IOException;

final class NativeApiClient extends HttpApiClient {
    private String session;

    NativeApiClient(int port, String name, String secret) {
        super(port, name, secret);
    }

    @Override
    public void acquireLock() throws IOException {
        session = succeed("POST", "/sessions?ttl=2m", "")
                .json()
                .required("session")
                .asText();
        succeed("PUT", keyPath(name) + "?session=" + session, "held");
    }

    @Override
    void renewLock() throws IOException {
        succeed("PUT", "/sessions?session=" + session, "");
        succeed("GET", keyPath(name), "");
    }

    @Override
    String keyPath(String key) {
        return "/keys/" + key;
    }

    @Override
    String listPath(String prefix) {
        return "/keys?values=true&prefix=" + prefix;
    }

    @Override
    String watchPath(String key) throws IOException {
        return "/watch?wait=5m&key=" + key + "&after="
                + succeed("GET", listPath("none"), "")
                        .json()
                        .required("revision")
                        .asText();
    }

    @Override
    int overloadStatus() {
        return 503;
    }
}
