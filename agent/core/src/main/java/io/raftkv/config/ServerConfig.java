package io.raftkv.config;

import java.time.Duration;
import java.util.List;

/**
 * @param advertiseHttp base URL that other nodes and clients use, derived when not set
 * @param names that it answers to, in small letters; empty for any
 */
public record ServerConfig(ListenAddress httpAddr, String advertiseHttp, List<String> names, Duration idleTimeout) {
    public ServerConfig {
        names = List.copyOf(names);
    }
}
