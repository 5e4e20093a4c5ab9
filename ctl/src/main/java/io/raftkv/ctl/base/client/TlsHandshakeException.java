package io.raftkv.ctl.base.client;

import io.raftkv.api.RequestEffect;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Signals that the agent was reachable but the TLS handshake failed, typically because a certificate was rejected. */
public final class TlsHandshakeException extends TransportException {
    private static final long serialVersionUID = 1L;

    TlsHandshakeException(Endpoint endpoint, SSLException cause) {
        this(diagnose(endpoint, cause), cause);
    }

    private TlsHandshakeException(Diagnosis diagnosis, SSLException cause) {
        super(RequestEffect.NONE, false, diagnosis.message(), diagnosis.remedy(), cause);
    }

    private record Diagnosis(String message, String remedy) {}

    private static Diagnosis diagnose(Endpoint endpoint, SSLException cause) {
        if (isServerCertificateExpired(cause)) {
            return new Diagnosis(
                    endpoint + " has an expired certificate",
                    "install renewed certificates; if you use the built-in CA: raftkvctl tls renew");
        }
        if (causes(cause).anyMatch(CertificateNotYetValidException.class::isInstance)) {
            return new Diagnosis(
                    endpoint + " has a certificate that is not valid yet",
                    "check the clocks of this machine and of the machine that issued the certificate: timedatectl");
        }
        if (causes(cause).anyMatch(CertPathBuilderException.class::isInstance)) {
            return new Diagnosis(
                    endpoint + " has a certificate signed by an untrusted CA",
                    "specify the cluster's CA certificate: --ca FILE; or, if the CA was rotated, update your"
                            + " context: raftkvctl login --host NODE");
        }
        // The JDK includes the class names of nested exceptions in its messages.
        String reason = String.valueOf(cause.getMessage()).replaceAll("(?:\\w+\\.)+\\w+Exception: ", "");
        return new Diagnosis(
                "TLS with " + endpoint + " failed: " + reason,
                reason.contains("unrecognized SSL message")
                        ? "check the node's tls.enabled setting: the agent does not have TLS enabled, or another program is using its port"
                        : "check --ca, --cert and --key, that the certificate matches this address, and that"
                                + " the agent has TLS enabled");
    }

    /** @param failure a request's failure, or {@code null} */
    public static boolean isServerCertificateExpired(Throwable failure) {
        return causes(failure).anyMatch(CertificateExpiredException.class::isInstance);
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause);
    }
}
