package io.raftkv.util;

import java.security.Security;
import java.time.Duration;

/**
 * Shortens the JVM's DNS cache. By default, the JVM ignores a record's TTL and caches an address for 30 seconds and a
 * failed lookup for 10 seconds. A restarted container would be unreachable for that long.
 */
public final class DnsCache {
    static final Duration TTL = Duration.ofSeconds(2);

    private static final String NEGATIVE_TTL_PROPERTY = "networkaddress.cache.negative.ttl";
    /** The value in the {@code java.security} file that every JDK ships. */
    private static final String JDK_NEGATIVE_TTL = "10";

    private DnsCache() {}

    /** Must be called before the first lookup. The operator's system and security properties take precedence. */
    public static void configure() {
        String seconds = Long.toString(TTL.toSeconds());
        System.getProperties().putIfAbsent("sun.net.inetaddr.ttl", seconds);
        if (JDK_NEGATIVE_TTL.equals(Security.getProperty(NEGATIVE_TTL_PROPERTY))) {
            Security.setProperty(NEGATIVE_TTL_PROPERTY, System.getProperty("sun.net.inetaddr.negative.ttl", seconds));
        }
    }
}
