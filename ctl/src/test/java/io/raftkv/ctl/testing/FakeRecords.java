package io.raftkv.ctl.testing;

import com.sun.net.httpserver.HttpExchange;
import io.raftkv.api.Json;
import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.api.access.WhoAmIResponse;
import io.raftkv.api.cluster.ClusterRecord;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** The records and caller identity of a {@link FakeCluster}.  The cluster is unsecured until a caller is set. */
public final class FakeRecords {
    private final Map<String, ClusterRecord<Object>> records = new ConcurrentSkipListMap<>();
    private volatile WhoAmIResponse caller =
            new WhoAmIResponse("anonymous", "none", List.of(Grant.of(Role.ADMIN)), null, false);

    public void caller(String name, Role role) {
        caller(name, Grant.of(role));
    }

    public void caller(String name, Grant... grants) {
        caller = new WhoAmIResponse(name, "token", List.of(grants), null, false);
    }

    public void put(String name, Object value) {
        records.put(name, new ClusterRecord<>(value, System.currentTimeMillis(), caller.name()));
    }

    public Map<String, ClusterRecord<Object>> all() {
        return records;
    }

    boolean serves(String path) {
        return path.equals("/whoami") || path.equals("/admin/records");
    }

    Object respond(HttpExchange exchange, byte[] body) throws IOException {
        if (exchange.getRequestURI().getPath().equals("/whoami")) {
            return caller;
        }
        String name = exchange.getRequestURI().getQuery().replaceFirst("\\w+=", "");
        if (exchange.getRequestMethod().equals("PUT")) {
            put(name, Json.mapper().readTree(body));
        } else if (exchange.getRequestMethod().equals("DELETE")) {
            records.remove(name);
        }
        Map<String, ClusterRecord<Object>> matching = new TreeMap<>(records);
        matching.keySet().removeIf(key -> !key.startsWith(name));
        return Map.of("records", matching);
    }
}
