package io.raftkv.tls;

import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Validates a port's certificate chain for {@code --validate}, a start and a reload. Common mistakes have checks of their
 * own, so that the message can name the remedy. The JDK's path validation (RFC 5280) finds the rest.
 */
public final class CertificateValidator {
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final String ANY_USAGE = "2.5.29.37.0";
    /** The key exchange algorithm that the JDK passes to a trust manager in TLS 1.3. */
    private static final String AUTH_TYPE = "UNKNOWN";

    private final PortTlsFiles files;
    private final CertificateRequirements usage;
    private final CertificateChain chain;
    private final List<X509Certificate> trusted;
    private final List<X509Certificate> path;
    private final List<CertificateDefect> defects = new ArrayList<>();

    private CertificateValidator(PortTlsFiles files, CertificateChain chain, List<X509Certificate> trusted) {
        this.files = files;
        this.usage = files.usage();
        this.chain = chain;
        this.trusted = trusted;
        this.path = chain.pathTo(trusted);
    }

    /**
     * Returns the defects that the chain has now.
     *
     * @param authorities the certificates in the port's CA file; if there are none, the system's CAs apply
     */
    public static List<CertificateDefect> defects(
            PortTlsFiles files, CertificateChain chain, List<X509Certificate> authorities) {
        return new CertificateValidator(files, chain, KeyStores.orSystemAuthorities(authorities)).run();
    }

    private List<CertificateDefect> run() {
        checkDates();
        checkIntermediates();
        try {
            checkExtendedKeyUsage();
            checkPath();
            checkNames();
        } catch (GeneralSecurityException | IOException e) {
            add(
                    CertificateDefectKind.INVALID_PATH,
                    CertificateDefectSeverity.WARNING,
                    "cannot be validated: " + ErrorMessages.of(e));
        }
        checkTrust();
        usage.peerName()
                .flatMap(name -> name.rejectionReason(chain.leaf()))
                .ifPresent(reason -> add(CertificateDefectKind.WRONG_NAME, CertificateDefectSeverity.FATAL, reason));
        return List.copyOf(defects);
    }

    private void checkDates() {
        Instant now = Instant.now();
        for (X509Certificate link : path) {
            Instant notBefore = link.getNotBefore().toInstant();
            Instant notAfter = link.getNotAfter().toInstant();
            boolean expired = notAfter.isBefore(now);
            if (!expired && !notBefore.isAfter(now)) {
                continue;
            }
            String state = expired ? "expired at " + notAfter : "is not valid until " + notBefore;
            if (!link.equals(chain.leaf())) {
                String location = chain.certificates().contains(link) ? "the certificate file" : trustStore();
                add(
                        CertificateDefectKind.CA_NOT_VALID,
                        CertificateDefectSeverity.WARNING,
                        "depends on the CA certificate '" + CertificateNames.subject(link) + "', which " + state
                                + ": put a valid certificate of that CA into " + location);
            } else if (expired) {
                add(
                        CertificateDefectKind.EXPIRED,
                        CertificateDefectSeverity.FATAL,
                        state + ": renew this node's certificate");
            } else {
                add(
                        CertificateDefectKind.NOT_YET_VALID,
                        usage.raftPort() ? CertificateDefectSeverity.FATAL : CertificateDefectSeverity.WARNING,
                        state + ": wait until then, or correct this machine's clock");
            }
        }
    }

    private void checkIntermediates() {
        List<X509Certificate> sent =
                path.stream().filter(chain.certificates()::contains).toList();
        for (int i = 1; i < sent.size(); i++) {
            if (!CertificateChain.issued(sent.get(i), sent.get(i - 1))) {
                addWrongIntermediate(sent.get(i - 1), sent.get(i), CertificateDefectSeverity.WARNING);
                return;
            }
        }
        X509Certificate last = sent.get(sent.size() - 1);
        if (chain.reachesRootIn(trusted) || CertificateChain.isSelfSigned(last)) {
            return;
        }
        // No version has ever started with a leaf that is followed only by unrelated certificates.
        CertificateDefectSeverity severity =
                path.size() == 1 ? CertificateDefectSeverity.FATAL : CertificateDefectSeverity.WARNING;
        chain.unused().stream()
                .filter(CertificateChain::isCa)
                .filter(ca ->
                        path.stream().noneMatch(link -> link.getPublicKey().equals(ca.getPublicKey())))
                .findFirst()
                .ifPresent(unrelated -> addWrongIntermediate(last, unrelated, severity));
    }

    private void addWrongIntermediate(
            X509Certificate certificate, X509Certificate found, CertificateDefectSeverity severity) {
        add(
                CertificateDefectKind.WRONG_INTERMEDIATE,
                severity,
                "has a broken chain: its CA certificate '" + CertificateNames.subject(found) + "' did not sign '"
                        + CertificateNames.subject(certificate) + "'. Replace it with the certificate of '"
                        + CertificateNames.issuer(certificate) + "' that did");
    }

    private void checkExtendedKeyUsage() throws CertificateParsingException {
        List<String> usages = chain.leaf().getExtendedKeyUsage();
        if (usages == null || usages.contains(ANY_USAGE)) {
            return;
        }
        if (!usages.contains(SERVER_AUTH)) {
            add(
                    CertificateDefectKind.NO_SERVER_AUTH,
                    CertificateDefectSeverity.WARNING,
                    "lacks the extended key usage serverAuth, so clients reject it: request a server certificate");
        }
        if (usage.mutual() && !usages.contains(CLIENT_AUTH)) {
            add(
                    CertificateDefectKind.NO_CLIENT_AUTH,
                    CertificateDefectSeverity.WARNING,
                    "lacks the extended key usage clientAuth, which this node needs to connect to other members:"
                            + " request a certificate with both serverAuth and clientAuth");
        }
    }

    /** Validates the path up to its last certificate. Whether that one is trusted is a separate check. */
    private void checkPath() throws GeneralSecurityException, IOException {
        if (defects.stream().anyMatch(defect -> defect.kind() != CertificateDefectKind.NO_CLIENT_AUTH)) {
            return; // The JDK would only repeat that defect.
        }
        X509ExtendedTrustManager jdk = KeyStores.trustManager(List.of(path.get(path.size() - 1)));
        try {
            jdk.checkServerTrusted(path.toArray(X509Certificate[]::new), AUTH_TYPE);
        } catch (GeneralSecurityException e) {
            add(
                    CertificateDefectKind.INVALID_PATH,
                    CertificateDefectSeverity.WARNING,
                    "fails path validation (" + ErrorMessages.of(e.getCause() == null ? e : e.getCause())
                            + "): ask the CA for a corrected certificate");
        }
    }

    private void checkNames() throws CertificateParsingException, IOException {
        if (!usage.raftPort() && chain.leaf().getSubjectAlternativeNames() == null) {
            add(
                    CertificateDefectKind.NO_ALTERNATIVE_NAME,
                    CertificateDefectSeverity.WARNING,
                    "has no subject alternative name, so browsers and Go clients reject it: request a certificate"
                            + " that lists this node's host names");
        }
        CertificateNames names = CertificateNames.of(chain.leaf());
        if (usage.host().isPresent() && !names.matches(usage.host().get())) {
            add(
                    CertificateDefectKind.WRONG_NAME,
                    warningInCluster(),
                    "is for " + names + ", not for this node's advertised host "
                            + usage.host().get()
                            + ": request a certificate with that name, or correct server.advertise_http");
        }
    }

    private void checkTrust() {
        boolean fatal = usage.raftPort()
                && Stream.concat(chain.certificates().stream(), chain.unused().stream())
                        .noneMatch(each -> PemFiles.isSignedByAny(each, trusted));
        boolean anchored = chain.certificates().stream()
                .anyMatch(link -> trusted.contains(link)
                        || CertificateChain.issuerOf(link, trusted).isPresent());
        if (fatal || !anchored) {
            X509Certificate last = chain.certificates().get(chain.certificates().size() - 1);
            add(
                    CertificateDefectKind.UNTRUSTED,
                    fatal ? CertificateDefectSeverity.FATAL : warningInCluster(),
                    "is not signed by any CA in " + trustStore() + ": add the certificate of '"
                            + CertificateNames.issuer(last) + "' to the certificate file if it is an intermediate CA,"
                            + " or to " + (files.ca().isPresent() ? "the CA file" : "tls.ca") + " if it is a root CA");
        }
    }

    private CertificateDefectSeverity warningInCluster() {
        return usage.clustered() ? CertificateDefectSeverity.WARNING : CertificateDefectSeverity.IGNORED;
    }

    private String trustStore() {
        return files.ca().map(Path::toString).orElse("the system's trust store");
    }

    private void add(CertificateDefectKind kind, CertificateDefectSeverity severity, String predicate) {
        defects.add(new CertificateDefect(kind, severity, files.certificate() + " " + predicate));
    }
}
