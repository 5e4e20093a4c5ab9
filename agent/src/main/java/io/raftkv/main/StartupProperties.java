package io.raftkv.main;

/**
 * Sets system properties that skip library initialization that the agent does not need. Properties set by the operator
 * take precedence.
 */
final class StartupProperties {
    private StartupProperties() {}

    /** Must be called before any library is initialized. */
    static void apply() {
        // Jetty enumerates about a thousand JDK locales. The agent needs only the built-in one.
        System.getProperties().putIfAbsent("java.locale.providers", "SPI");
        // Jetty would start a JMX server to determine queue padding. This value suffices for either reference size.
        System.getProperties().putIfAbsent("org.eclipse.jetty.util.referencesPerCacheLine", "16");
    }
}
