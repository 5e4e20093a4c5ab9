package io.raftkv.it.cluster;

import java.util.List;

/** A node as its clients know it. */
public interface Server {
    String id();

    /** @param path with its leading slash */
    String url(String path);

    /** Returns alternating names and values of the headers for every request, such as a token. */
    default List<String> headers() {
        return List.of();
    }

    /** @param address such as {@code http://127.0.0.1:8080} */
    static Server at(String id, String address) {
        return new Server() {
            @Override
            public String id() {
                return id;
            }

            @Override
            public String url(String path) {
                return address + path;
            }
        };
    }
}
