package io.raftkv.api.access;

/** The values of the certificate metrics' {@code file} label that do not name one of the node's own certificates. */
public final class EtcdCertificateLabels {
    /** The certificate of a client that is connected to the etcd port. */
    public static final String CLIENT = "etcd.client";
    /** A CA in the file that the setting of the same name specifies. */
    public static final String CLIENT_CA = "etcd.client_ca";

    private EtcdCertificateLabels() {}
}
