package io.raftkv.ctl.feature.tls;

import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.credentials.CertificateAuthority;
import io.raftkv.ctl.service.credentials.TlsDirectory;
import java.security.cert.X509Certificate;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Finds the CAs that a new rotation replaces. */
final class ReplacedCas {
    private ReplacedCas() {}

    /**
     * Returns this machine's CA, followed by the CAs of rotations that other administrators have left unfinished. A rotation
     * is unfinished as long as a node trusts the CA from which it started.
     */
    static List<X509Certificate> of(Invocation invocation, CertificateAuthority authority, List<String> nodes) {
        X509Certificate own = authority.own().certificate();
        Set<X509Certificate> replaced = new LinkedHashSet<>(List.of(own));
        for (String id : nodes) {
            TlsDirectory directory = invocation.tlsDirectory(id);
            List<X509Certificate> signers = directory.signers();
            if (signers.contains(own)) {
                replaced.addAll(signers);
                directory.certificates(directory.caFile()).stream()
                        .filter(trusted ->
                                authority.precedes(trusted, invocation.context().name()))
                        .forEach(replaced::add);
            }
        }
        return List.copyOf(replaced);
    }
}
