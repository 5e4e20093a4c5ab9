package io.raftkv.ctl.base.client;

import io.raftkv.api.RequestEffect;
import java.security.cert.CertPathBuilderException;
import javax.net.ssl.SSLException;

/** Signals that the agent was reachable but the TLS handshake failed, typically because a certificate was rejected. */
final class TlsHandshakeException extends TransportException {
    private static final long serialVersionUID = 1L;

    private final boolean unknownAuthority;

    TlsHandshakeException(Endpoint endpoint, SSLException cause) {
        super(RequestEffect.NONE, false, describe(endpoint, cause), cause);
        this.unknownAuthority = isUnknownAuthority(cause);
    }

    private static String describe(Endpoint endpoint, SSLException cause) {
        return isUnknownAuthority(cause)
                ? endpoint + " has a certificate signed by an untrusted CA"
                : "TLS with " + endpoint + " failed: " + cause.getMessage();
    }

    private static boolean isUnknownAuthority(Throwable problem) {
        return problem != null
                && (problem instanceof CertPathBuilderException || isUnknownAuthority(problem.getCause()));
    }

    @Override
    String remedy() {
        return unknownAuthority
                ? "specify the cluster's CA certificate: --ca FILE; or, if the CA was rotated, update your"
                        + " context: raftkvctl login --host NODE"
                : "check --ca, --cert and --key, that the certificate matches this address, and that"
                        + " the agent has TLS enabled";
    }
}
