package io.raftkv.ctl.base.client;

import io.raftkv.api.access.EtcdCertificateLabels;
import java.util.Optional;

/** The certificates that a node reports for its etcd clients. {@code tls renew} does not renew them. */
public enum EtcdCertificateKind {
    CLIENT(
            "an etcd client's certificate",
            "a client, such as a Kubernetes API server, cannot reconnect with an expired certificate",
            "renew the certificate on the client's host, and restart the client: raftkvctl runbook show CertificateExpiresSoon"),
    CLIENT_CA(
            "an etcd client CA",
            "the etcd clients' certificates depend on this CA",
            "replace the CA and the clients' certificates: raftkvctl runbook show CertificateExpiresSoon");

    private final String description;
    private final String consequence;
    private final String remedy;

    EtcdCertificateKind(String description, String consequence, String remedy) {
        this.description = description;
        this.consequence = consequence;
        this.remedy = remedy;
    }

    static Optional<EtcdCertificateKind> ofLabel(String file) {
        return switch (file) {
            case EtcdCertificateLabels.CLIENT -> Optional.of(CLIENT);
            case EtcdCertificateLabels.CLIENT_CA -> Optional.of(CLIENT_CA);
            default -> Optional.empty();
        };
    }

    public String description() {
        return description;
    }

    public String consequence() {
        return consequence;
    }

    public String remedy() {
        return remedy;
    }
}
