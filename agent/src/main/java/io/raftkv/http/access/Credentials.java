package io.raftkv.http.access;

import io.raftkv.auth.AuthException;
import io.raftkv.auth.Authenticator;
import io.raftkv.auth.Caller;

/**
 * The credentials of a request. A token takes precedence over a certificate.
 *
 * @param authorization a token in the form of an {@code Authorization} header, or {@code null}
 * @param certificateName the common name of a verified client certificate, or {@code null}
 */
record Credentials(String authorization, String certificateName) {
    Caller authenticate(Authenticator authenticator) throws AuthException {
        return authorization == null && certificateName != null
                ? authenticator.authenticateCertificate(certificateName)
                : authenticator.authenticate(authorization);
    }

    @Override
    public String toString() {
        return "Credentials[hidden]";
    }
}
