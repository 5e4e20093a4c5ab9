package io.raftkv.main;

/** Spares each start what libraries would work out although the agent has no use for it. An operator's own property wins. */
final class StartupProperties {
    private StartupProperties() {}

    /** To be called before any library is touched. */
    static void apply() {
        // Jetty lists the thousand locales that Java knows. The agent needs only the one that is built in.
        System.getProperties().putIfAbsent("java.locale.providers", "SPI");
        // Jetty would start a JMX server to ask how much to pad a queue. This is enough for references of either size.
        System.getProperties().putIfAbsent("org.eclipse.jetty.util.referencesPerCacheLine", "16");
    }
}
