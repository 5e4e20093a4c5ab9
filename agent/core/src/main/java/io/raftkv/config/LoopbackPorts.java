package io.raftkv.config;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The ports that listen only on loopback, because they do not authenticate their peers and their addresses have no host.
 * {@code packaging/packages/agent/check-update.sh} repeats these rules, because it runs before any of this code is installed.
 *
 * @param byKey the port numbers, by the keys of their addresses
 */
public record LoopbackPorts(Map<String, Integer> byKey) {
    public static final LoopbackPorts NONE = new LoopbackPorts(Map.of());
    /** Unlike a host name, this host keeps {@code localhost} reachable and does not change a node's Raft identity. */
    public static final String ALL_INTERFACES = "0.0.0.0";

    public static final String LOOPBACK = "127.0.0.1";
    /** Earlier versions listen on all interfaces instead. */
    public static final String FIRST_VERSION = "2.0.0";

    /** @param settings returns a key's value; a missing or blank value means the default */
    public static LoopbackPorts of(Function<String, Optional<String>> settings) {
        Rules rules = new Rules(settings);
        Map<String, Integer> byKey = new LinkedHashMap<>();
        rules.unauthenticatedAddresses().forEach((key, address) -> {
            if (address.host().isEmpty()) {
                byKey.put(key.name(), address.port());
            }
        });
        return new LoopbackPorts(Collections.unmodifiableMap(byKey));
    }

    /** Returns whether {@code server.names} is unset and defaults to {@code auto}, which protects against DNS rebinding. */
    public static boolean defaultsToLocalNames(Function<String, Optional<String>> settings) {
        Rules rules = new Rules(settings);
        return rules.value(ConfigKeys.NAMES).isEmpty()
                && !rules.authenticatesClients()
                && rules.unauthenticatedAddresses().entrySet().stream()
                        .filter(port -> port.getKey() != ConfigKeys.RAFT_ADDR)
                        .map(port -> port.getValue().host())
                        .allMatch(host -> host.isEmpty() || AddressResolver.isLoopbackLiteral(host));
    }

    boolean contains(ConfigKey<ListenAddress> key) {
        return byKey.containsKey(key.name());
    }

    /** Returns the settings that put these ports on a host. */
    public Map<String, String> on(String host) {
        Map<String, String> addresses = new LinkedHashMap<>();
        byKey.forEach((key, port) -> addresses.put(key, host + ":" + port));
        return addresses;
    }

    public String explain() {
        return reason() + ". To change that, " + remedy();
    }

    public String reason() {
        return "without a host or authentication, " + String.join(", ", byKey.keySet())
                + (byKey.size() == 1 ? " listens" : " listen") + " only on loopback";
    }

    public String remedy() {
        return "enable TLS and authentication (raftkvctl runbook show access), or admit anyone on the network with "
                + on(ALL_INTERFACES).entrySet().stream()
                        .map(setting -> setting.getKey() + "=" + setting.getValue())
                        .collect(Collectors.joining(", "));
    }

    private record Rules(Function<String, Optional<String>> settings) {
        Map<ConfigKey<ListenAddress>, ListenAddress> unauthenticatedAddresses() {
            Map<ConfigKey<ListenAddress>, ListenAddress> addresses = new LinkedHashMap<>();
            if (!authenticatesClients()) {
                addresses.put(ConfigKeys.HTTP_ADDR, address(ConfigKeys.HTTP_ADDR));
            }
            if (isTrue(ConfigKeys.RAFT_ENABLED) && !requiresTls(TlsConfigReader.RAFT)) {
                addresses.put(ConfigKeys.RAFT_ADDR, address(ConfigKeys.RAFT_ADDR));
            }
            if (!value(ConfigKeys.ETCD_ADDR).isEmpty()
                    && !authenticatesClients()
                    && value(ConfigKeys.ETCD_CLIENT_CA).isEmpty()) {
                addresses.put(ConfigKeys.ETCD_ADDR, address(ConfigKeys.ETCD_ADDR));
            }
            return addresses;
        }

        boolean authenticatesClients() {
            return (isTrue(ConfigKeys.AUTH_ENABLED)
                            && !value(ConfigKeys.AUTH_ANONYMOUS).equals("admin"))
                    || (isTrue(ConfigKeys.TLS_CLIENT_AUTH) && requiresTls(TlsConfigReader.HTTP));
        }

        private boolean requiresTls(TlsConfigReader port) {
            return isTrue(port.enabled()) && value(port.plain()).equals("refused");
        }

        private boolean isTrue(ConfigKey<Boolean> key) {
            return value(key).equals("true");
        }

        private ListenAddress address(ConfigKey<ListenAddress> key) {
            return key.parser().parse(value(key));
        }

        String value(ConfigKey<?> key) {
            return settings.apply(key.name()).filter(text -> !text.isBlank()).orElse(key.defaultText());
        }
    }
}
