package io.raftkv.config;

import io.raftkv.tls.PemFiles;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** The {@code etcd} section of the agent's configuration. */
public record EtcdConfig(ListenAddress addr, String advertiseUrl, Optional<Path> clientCa) {

    /** Returns empty if the node has no etcd port. */
    static Optional<EtcdConfig> read(
            SettingsParser settings, AddressResolver addresses, String advertiseHttp, TlsConfig tls) {
        if (settings.optional(ConfigKeys.ETCD_ADDR).isEmpty()) {
            Stream.of(ConfigKeys.ETCD_ADVERTISE_URL, ConfigKeys.ETCD_CLIENT_CA)
                    .filter(settings::isSet)
                    .forEach(key -> settings.addProblem(key, "requires etcd.addr"));
            return Optional.empty();
        }
        ListenAddress addr = addresses.listenAddress(ConfigKeys.ETCD_ADDR);
        if (addr.port() == 0
                || addr.port() == settings.value(ConfigKeys.HTTP_ADDR).port()
                || addr.port() == settings.value(ConfigKeys.RAFT_ADDR).port()) {
            settings.addProblem(ConfigKeys.ETCD_ADDR, "needs a fixed port that differs from the HTTP and Raft ports");
        }
        if (settings.value(ConfigKeys.WATCH_HISTORY) == 0) {
            settings.addProblem(ConfigKeys.ETCD_ADDR, "needs watches, but watch.history is 0");
        }
        Optional<Path> clientCa = settings.optional(ConfigKeys.ETCD_CLIENT_CA);
        clientCa.ifPresent(
                file -> TlsConfigReader.tryRead(settings, ConfigKeys.ETCD_CLIENT_CA, file, PemFiles::certificates));
        if (clientCa.isPresent() && tls.acceptsPlaintext()) {
            settings.addProblem(ConfigKeys.ETCD_CLIENT_CA, "requires tls.enabled: true and tls.plain: refused");
        }
        String host = addr.host().isEmpty() ? advertiseHttp.replaceAll("^\\w+://|:\\d+$", "") : addr.host();
        String url = settings.optional(ConfigKeys.ETCD_ADVERTISE_URL)
                .orElse(tls.scheme() + "://" + host + ":" + addr.port());
        if (!url.matches("https?://[^/\\s]+:\\d+")) {
            settings.addProblem(ConfigKeys.ETCD_ADVERTISE_URL, "'" + url + "' is not a URL such as https://node1:2379");
        }
        return Optional.of(new EtcdConfig(addr, url, clientCa));
    }
}
