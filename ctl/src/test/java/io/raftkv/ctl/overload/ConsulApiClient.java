package io.raftkv.ctl.overload;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;

final class ConsulApiClient extends HttpApiClient {
    private String session;

    ConsulApiClient(int port, String name, String secret) {
        super(port, name, secret);
    }

    @Override
    public void acquireLock() throws IOException {
        session = succeed("PUT", "/v1/session/create", "{\"TTL\":\"120s\"}")
                .json()
                .required("ID")
                .asText();
        succeed("PUT", keyPath(name) + "?acquire=" + session, "held");
    }

    @Override
    void renewLock() throws IOException {
        succeed("PUT", "/v1/session/renew/" + session, "");
        assertThat(succeed("GET", keyPath(name), "").text()).contains(session);
    }

    @Override
    String keyPath(String key) {
        return "/v1/kv/" + key;
    }

    @Override
    String listPath(String prefix) {
        return keyPath(prefix) + "?recurse";
    }

    @Override
    String watchPath(String key) throws IOException {
        return keyPath(key) + "?index=" + succeed("GET", keyPath(key), "").header("X-Consul-Index");
    }

    @Override
    int overloadStatus() {
        return 500;
    }
}
