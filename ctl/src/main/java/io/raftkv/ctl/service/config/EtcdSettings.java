package io.raftkv.ctl.service.config;

import io.raftkv.api.node.ConfigResponse;
import io.raftkv.config.ConfigFile;
import io.raftkv.config.ValueParsers;
import java.util.List;

/** The agent settings that the etcd API depends on. */
public final class EtcdSettings {
    public static final String ADDR = "etcd.addr";
    public static final String ADVERTISE_URL = "etcd.advertise_url";
    public static final String CLIENT_CA = "etcd.client_ca";

    /** The default location of the client CA, relative to the node's configuration directory. */
    public static final String CLIENT_CA_FILE = "tls/etcd-client-ca.pem";

    /** Lets the native API write etcd's largest value, which has 1.5 MiB, or 2 MiB in a base64-encoded batch. */
    public static final ConfigEdit REQUEST_SIZE = new ConfigEdit("limits.max_request_size", "3MiB");

    private static final String ON_EVERY_HOST = "(|0\\.0\\.0\\.0|127\\.0\\.0\\.1|localhost|\\[::1?]):\\d+";

    private EtcdSettings() {}

    /** Returns whether the node's request size limit is below {@link #REQUEST_SIZE}. */
    public static boolean needsLargerRequests(ConfigResponse config) {
        return config.value(REQUEST_SIZE.key())
                .map(ValueParsers::sizeBytes)
                .filter(bytes -> bytes < ValueParsers.sizeBytes(REQUEST_SIZE.value()))
                .isPresent();
    }

    /** Returns an address with the host, which may be empty, of {@code address}. */
    public static String withPort(String address, int port) {
        return address.substring(0, address.lastIndexOf(':') + 1) + port;
    }

    public static int port(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    /**
     * Returns the edits that move a copied configuration's etcd port, if any, to the interface of {@code httpAddress}. An address
     * that is valid on every host is kept, so that a port on loopback stays there.
     */
    public static List<ConfigEdit> forAnotherHost(ConfigFile copied, String httpAddress) {
        return copied.value(ADDR)
                .map(address -> List.of(
                        new ConfigEdit(
                                ADDR, address.matches(ON_EVERY_HOST) ? address : withPort(httpAddress, port(address))),
                        new ConfigEdit(ADVERTISE_URL, null)))
                .orElse(List.of());
    }
}
