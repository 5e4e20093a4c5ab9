package io.raftkv.ctl.service.credentials;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.ContextStore;
import io.raftkv.ctl.base.context.StagedSecretFile;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.disk.LocalDisk;
import io.raftkv.tls.CertificateGenerator;
import io.raftkv.tls.CertificateNames;
import io.raftkv.tls.IssuedCertificate;
import io.raftkv.tls.PemFiles;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The CA of one context: {@code ca/CONTEXT/ca.pem} and {@code ca.key} beside the context file.
 *
 * @param chain follows each certificate that it makes, for those who know only an earlier CA: this one signed by the one
 *     before, and so on
 */
public record CertificateAuthority(Path directory, IssuedCertificate own, List<X509Certificate> chain) {
    /** In the certificate of every node and of no client, for {@code raft.tls.peer_name}. */
    public static final String MEMBER_NAME = "member.raftkv";

    static final String CERTIFICATE = "ca.pem";
    public static final String KEY = "ca.key";
    /** Each CA of the context, signed by the one before it. */
    static final String CROSS_CERTIFICATES = "cross.pem";

    public static final String ROTATE_COMMAND = "raftkvctl tls renew --new-ca";

    /** Java refuses a chain of more than ten certificates. */
    private static final int CHAIN_MAX = 4;

    private static final Pattern NUMBERED = Pattern.compile("CA (\\d{1,6}) of .*");

    private static final Duration CA_VALIDITY = Duration.ofDays(3653);
    /** The most that Apple's systems accept. */
    private static final Duration CERTIFICATE_VALIDITY = Duration.ofDays(825);
    /** For machines whose clocks are behind. */
    private static final Duration BACKDATED = Duration.ofHours(1);

    public static Path directory(ContextStore store, String context) {
        Path contexts = store.writable().path().toAbsolutePath();
        return contexts.resolveSibling("ca").resolve(context);
    }

    /** Whole or not at all, and never in place of another. */
    public static CertificateAuthority create(Path directory, String context) {
        IssuedCertificate own = generate("CA of " + context);
        try {
            Path parent = Files.createDirectories(directory.getParent());
            Path next = Files.createTempDirectory(parent, "." + context + "."); // only its owner may enter
            writePrivate(next.resolve(KEY), PemFiles.text(own.key()));
            writePublic(next.resolve(CERTIFICATE), List.of(own.certificate()));
            Files.move(next, directory, StandardCopyOption.ATOMIC_MOVE);
            new LocalDisk().syncDirectory(parent);
            new LocalDisk().syncDirectory(parent.getParent());
        } catch (IOException e) {
            throw new CtlException(
                    ExitCode.NOT_WRITABLE, "cannot create " + directory + ": " + ErrorMessages.reason(e), null, e);
        }
        return new CertificateAuthority(directory, own, List.of());
    }

    /** With a name of its own, so that people and programs can tell it from these. */
    public static IssuedCertificate createSuccessor(String context, List<X509Certificate> former) {
        int last = former.stream()
                .map(each -> NUMBERED.matcher(CertificateNames.issuer(each)))
                .filter(Matcher::matches)
                .mapToInt(name -> Integer.parseInt(name.group(1)))
                .max()
                .orElse(1);
        return generate("CA " + (last + 1) + " of " + context);
    }

    private static IssuedCertificate generate(String name) {
        Instant from = Instant.now().minus(BACKDATED);
        return new CertificateGenerator(from, from.plus(CA_VALIDITY)).authority(name);
    }

    /** Unless it is there. Only its owner may enter. */
    public static void makeDirectory(Path directory) throws IOException {
        Path parent = Files.createDirectories(directory.getParent());
        Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        new LocalDisk().syncDirectory(parent);
        new LocalDisk().syncDirectory(parent.getParent());
    }

    /** Anybody may read it: copies go to clients, and take its mode along. */
    public static void writePublic(Path file, List<X509Certificate> certificates) throws IOException {
        writePrivate(file, text(certificates));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    }

    static String text(List<X509Certificate> certificates) {
        return String.join("", certificates.stream().map(PemFiles::text).toList());
    }

    static List<X509Certificate> certificatesIfAny(Path file) throws IOException {
        return Files.exists(file) ? PemFiles.certificates(file) : List.of();
    }

    /** A file on this machine that only its owner can read. */
    public static void writePrivate(Path file, String pem) throws IOException {
        try (StagedSecretFile next = StagedSecretFile.prepare(file, pem.strip())) {
            next.commit();
        }
    }

    /** @throws CtlException when there is none, or it cannot sign */
    static CertificateAuthority load(ContextStore store, String context, Output output) {
        Path directory = directory(store, context);
        if (!Files.exists(directory)) {
            throw new CtlException(
                    ExitCode.NOT_FOUND,
                    "context " + context + " has no CA on this machine: " + directory + " does not exist",
                    "copy that directory from the machine that has it; to create the first CA:"
                            + " raftkvctl tls init; if the CA is lost: raftkvctl tls init --replace");
        }
        try {
            new CaRotation(directory).activatePendingKey();
            Path key = directory.resolve(KEY);
            IssuedCertificate own = new IssuedCertificate(
                    PemFiles.certificates(directory.resolve(CERTIFICATE)).get(0), PemFiles.privateKey(key));
            requireUsable(own);
            if (!PosixFilePermissions.toString(Files.getPosixFilePermissions(key))
                    .endsWith("------")) {
                output.warn("other users can read the CA's private key: chmod 600 " + key);
            }
            return new CertificateAuthority(
                    directory,
                    own,
                    chainOf(own.certificate(), certificatesIfAny(directory.resolve(CROSS_CERTIFICATES))));
        } catch (IOException e) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    "the CA in " + directory + " cannot be used: " + ErrorMessages.of(e),
                    "restore that directory from your copy, or create a new CA: raftkvctl tls init --replace",
                    e);
        }
    }

    private static List<X509Certificate> chainOf(X509Certificate own, List<X509Certificate> crossCertificates) {
        List<X509Certificate> chain = new ArrayList<>();
        X509Certificate last = own;
        while (chain.size() < CHAIN_MAX) {
            X509Certificate signed = last;
            Optional<X509Certificate> signer = crossCertificates.stream()
                    .filter(each -> each.getNotAfter().toInstant().isAfter(Instant.now()))
                    .filter(each -> PemFiles.isSignedByAny(signed, List.of(each)))
                    .findFirst();
            if (signer.isEmpty()) {
                break;
            }
            last = signer.get();
            chain.add(last);
        }
        return List.copyOf(chain);
    }

    private static void requireUsable(IssuedCertificate own) throws IOException {
        if (!PemFiles.isPair(own.certificate(), own.key())) {
            throw new IOException(KEY + " does not match " + CERTIFICATE);
        }
        if (!CertificateGenerator.isGeneratedCa(own.certificate())) {
            throw new IOException("it was not created by raftkvctl tls init");
        }
        Instant end = own.certificate().getNotAfter().toInstant();
        if (end.isBefore(Instant.now())) {
            throw new IOException("it expired at " + end);
        }
    }

    public Path certificateFile() {
        return directory.resolve(CERTIFICATE);
    }

    public boolean hasSigned(X509Certificate certificate) {
        return PemFiles.isSignedByAny(certificate, List.of(own.certificate()));
    }

    /** Whether less than a third of its life is left, and a new one would last longer. */
    boolean shouldRenew(X509Certificate certificate, Instant now) {
        Instant end = certificate.getNotAfter().toInstant();
        Duration validity = Duration.between(certificate.getNotBefore().toInstant(), end);
        return now.plus(validity.dividedBy(3)).isAfter(end) && maker().until().isAfter(end.plusSeconds(1));
    }

    /** Whether those who know only that CA take the certificates of this one. */
    public boolean isCrossSignedBy(X509Certificate earlier) {
        return chain.stream().anyMatch(link -> PemFiles.isSignedByAny(link, List.of(earlier)));
    }

    /** Its successor, as signed by this one for as long as this one lasts. */
    public X509Certificate crossSign(X509Certificate next) {
        return new CertificateGenerator(
                        next.getNotBefore().toInstant(),
                        own.certificate().getNotAfter().toInstant())
                .crossSign(own, next);
    }

    /** The file for the holder of a certificate: with its chain, and its key. */
    public String pem(IssuedCertificate issued) {
        return PemFiles.text(issued.certificate()) + text(chain) + PemFiles.text(issued.key());
    }

    public IssuedCertificate issueForNode(String id, List<String> hosts) {
        return maker().issueNode(own, id, hosts);
    }

    public IssuedCertificate issueForClient(String name) {
        return maker().issueClient(own, name);
    }

    /** Nothing outlives the CA. */
    private CertificateGenerator maker() {
        Instant from = Instant.now().minus(BACKDATED);
        Instant until = from.plus(CERTIFICATE_VALIDITY).minusSeconds(1); // both ends count
        Instant end = own.certificate().getNotAfter().toInstant();
        return new CertificateGenerator(from, until.isBefore(end) ? until : end);
    }
}
