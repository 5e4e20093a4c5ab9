package io.raftkv.ctl.service.credentials;

import io.raftkv.ctl.base.context.StagedSecretFile;
import io.raftkv.disk.LocalDisk;
import io.raftkv.tls.IssuedCertificate;
import io.raftkv.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Replaces the CA in a context's local directory. The first certificate in {@code ca.pem} determines the signing CA, so
 * the process can safely crash at any point. Replaced keys are moved to {@code retired/} and never deleted.
 */
public record LocalCaRotator(Path directory) {
    /** The file that lists the CAs being replaced. It exists until no node trusts them. */
    private static final String FORMER = "former.pem";

    private static final String NEXT_KEY = "ca.key.next";
    private static final String RETIRED = "retired";
    private static final int NAME_DIGITS = 16;

    /** Returns the CAs being replaced, or an empty list if no rotation is in progress. */
    public List<X509Certificate> former() throws IOException {
        List<X509Certificate> certificates = certificates(FORMER);
        return certificates.isEmpty()
                        || current().filter(certificates::contains).isPresent()
                ? List.of()
                : certificates;
    }

    /** Returns the CA being replaced that has signed the certificate, if this machine has a readable copy of its key. */
    Optional<CertificateAuthority> formerIssuerOf(X509Certificate certificate) {
        try {
            for (X509Certificate former : former()) {
                if (PemFiles.isSignedByAny(certificate, List.of(former))) {
                    return Optional.of(CertificateAuthority.of(
                            directory, new IssuedCertificate(former, PemFiles.privateKey(retired(former)))));
                }
            }
            return Optional.empty();
        } catch (IOException createdElsewhere) {
            return Optional.empty();
        }
    }

    /** Returns this directory's CAs that nodes may trust, ignoring unreadable files. */
    public List<X509Certificate> known() {
        return Stream.concat(current().stream(), readOrEmpty(FORMER).stream())
                .distinct()
                .toList();
    }

    /**
     * Makes {@code next} the signing CA and lists both CAs in {@code ca.pem}.
     *
     * @param cross the certificate of {@code next}, signed by the previous CA
     */
    public void begin(IssuedCertificate next, List<X509Certificate> former, Optional<X509Certificate> cross)
            throws IOException {
        publish(FORMER, former);
        if (cross.isPresent()) {
            publish(
                    CertificateAuthority.CROSS_CERTIFICATES,
                    union(List.of(cross.get()), certificates(CertificateAuthority.CROSS_CERTIFICATES)));
        }
        install(next, union(former, readOrEmpty(CertificateAuthority.CERTIFICATE)));
    }

    /** Restores the previous CA as the signing CA. */
    public void rollBack() throws IOException {
        List<X509Certificate> former = former();
        if (!former.isEmpty()) {
            X509Certificate previous = former.get(0); // any others were created on other machines
            List<X509Certificate> others = certificates(CertificateAuthority.CERTIFICATE);
            install(
                    new IssuedCertificate(previous, PemFiles.privateKey(retired(previous))),
                    others.stream()
                            .skip(1)
                            .filter(other -> !former.contains(other))
                            .toList());
        }
        delete(FORMER);
    }

    /** Removes the replaced CAs from {@code ca.pem}. */
    public void finish() throws IOException {
        List<X509Certificate> kept = new ArrayList<>(certificates(CertificateAuthority.CERTIFICATE));
        kept.removeAll(former());
        publish(CertificateAuthority.CERTIFICATE, kept);
        delete(FORMER);
    }

    /** Moves the new key into place if a process exited after writing the certificate. */
    void activatePendingKey() throws IOException {
        Path next = directory.resolve(NEXT_KEY);
        Optional<X509Certificate> own = current();
        if (Files.exists(next) && own.isPresent() && PemFiles.isPair(own.get(), PemFiles.privateKey(next))) {
            Files.move(next, directory.resolve(CertificateAuthority.KEY), StandardCopyOption.ATOMIC_MOVE);
            new LocalDisk().syncDirectory(directory);
        }
    }

    private void install(IssuedCertificate own, List<X509Certificate> others) throws IOException {
        activatePendingKey();
        retireKey();
        StagedSecretFile.write(directory.resolve(NEXT_KEY), PemFiles.text(own.key()));
        publish(CertificateAuthority.CERTIFICATE, union(List.of(own.certificate()), others));
        activatePendingKey();
    }

    /** Archives the current key. A mismatched or unreadable key is also kept, because it may be repairable. */
    private void retireKey() throws IOException {
        Path key = directory.resolve(CertificateAuthority.KEY);
        if (!Files.exists(key)) {
            return;
        }
        CertificateAuthority.makeDirectory(directory.resolve(RETIRED));
        new LocalDisk().syncDirectory(directory);
        Optional<IssuedCertificate> pair = current().flatMap(own -> paired(own, key));
        if (pair.isPresent()) {
            StagedSecretFile.write(retired(pair.get().certificate()), pair.get().pem());
        } else {
            Path aside = Files.createTempFile(directory.resolve(RETIRED), "unusable-", ".key");
            Files.move(key, aside, StandardCopyOption.ATOMIC_MOVE);
            new LocalDisk().syncDirectory(aside.getParent());
        }
    }

    private static Optional<IssuedCertificate> paired(X509Certificate certificate, Path key) {
        try {
            return Optional.of(new IssuedCertificate(certificate, PemFiles.privateKey(key)))
                    .filter(both -> PemFiles.isPair(certificate, both.key()));
        } catch (IOException damaged) {
            return Optional.empty();
        }
    }

    private Path retired(X509Certificate authority) {
        return directory
                .resolve(RETIRED)
                .resolve(PemFiles.fingerprint(authority).substring(0, NAME_DIGITS) + ".pem");
    }

    private Optional<X509Certificate> current() {
        return readOrEmpty(CertificateAuthority.CERTIFICATE).stream().findFirst();
    }

    private List<X509Certificate> readOrEmpty(String name) {
        try {
            return certificates(name);
        } catch (IOException damaged) {
            return List.of();
        }
    }

    private List<X509Certificate> certificates(String name) throws IOException {
        return CertificateAuthority.certificatesIfAny(directory.resolve(name));
    }

    private static List<X509Certificate> union(List<X509Certificate> first, List<X509Certificate> second) {
        return Stream.concat(first.stream(), second.stream()).distinct().toList();
    }

    private void publish(String name, List<X509Certificate> certificates) throws IOException {
        CertificateAuthority.writePublic(directory.resolve(name), certificates);
    }

    private void delete(String name) throws IOException {
        Files.deleteIfExists(directory.resolve(name));
        new LocalDisk().syncDirectory(directory);
    }
}
