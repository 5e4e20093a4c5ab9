package io.raftkv.config;

import java.time.Duration;
import java.util.List;

/**
 * The {@code server} section of the agent's configuration.
 *
 * @param advertiseHttp the base URL that other nodes and clients use; derived if not set
 * @param names the accepted host names, in lowercase; empty to accept any
 */
public record ServerConfig(ListenAddress httpAddr, String advertiseHttp, List<String> names, Duration idleTimeout) {
    public ServerConfig {
        names = List.copyOf(names);
    }
}
