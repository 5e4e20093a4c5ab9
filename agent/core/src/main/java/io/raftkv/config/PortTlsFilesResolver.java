package io.raftkv.config;

import io.raftkv.tls.CertificateRequirements;
import io.raftkv.tls.PortTlsFiles;
import io.raftkv.tls.TlsCredentials;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Derives each port's certificate files, and the requirements on them, from a complete configuration. */
public final class PortTlsFilesResolver {
    private PortTlsFilesResolver() {}

    /** Returns the HTTP port's files, or nothing if the port does not use TLS. */
    public static Optional<PortTlsFiles> http(AgentConfig config) {
        String host = config.server().advertiseHttp().replaceAll("^\\w+://|:\\d+$", "");
        return files(
                config.tls(),
                CertificateRequirements.http(
                        host, config.raft().enabled(), config.tls().clientAuth()));
    }

    /** Returns the etcd port's files, or nothing unless they differ from the HTTP port's files. */
    public static Optional<PortTlsFiles> etcd(AgentConfig config) {
        return config.etcd()
                .flatMap(EtcdConfig::clientCa)
                .flatMap(ca ->
                        http(config).map(http -> PortTlsFiles.ofHttp(http.certificate(), http.key(), Optional.of(ca))));
    }

    /** Returns the Raft port's files, or nothing if there is no such port or it does not use TLS. */
    public static Optional<PortTlsFiles> raft(AgentConfig config) {
        return config.raft().enabled()
                ? files(
                        config.raft().tls(),
                        CertificateRequirements.raft(config.raft().peerName()))
                : Optional.empty();
    }

    /**
     * Loads the files of both ports exactly as a start does, and returns the warnings that the start would log.
     *
     * @throws IOException if the start would fail
     */
    public static List<String> validate(AgentConfig config) throws IOException {
        List<String> warnings = new ArrayList<>();
        for (PortTlsFiles port :
                Stream.concat(http(config).stream(), raft(config).stream()).toList()) {
            warnings.addAll(TlsCredentials.read(port).warnings());
        }
        return warnings.stream().distinct().toList();
    }

    private static Optional<PortTlsFiles> files(TlsConfig tls, CertificateRequirements usage) {
        return tls.enabled()
                ? Optional.of(new PortTlsFiles(
                        tls.certificate().orElseThrow(), tls.key().orElseThrow(), tls.ca(), usage))
                : Optional.empty();
    }
}
