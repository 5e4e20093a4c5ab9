package io.raftkv.ctl.service.credentials;

import static io.raftkv.util.ShellCommand.command;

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
import java.nio.file.FileSystemException;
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
 * A context's certificate authority, stored as {@code ca/CONTEXT/ca.pem} and {@code ca.key} next to the context file.
 *
 * @param chain the cross-signed certificates that are appended to each issued certificate for clients that trust only
 *     an earlier CA: this CA signed by its predecessor, and so on
 */
public record CertificateAuthority(Path directory, IssuedCertificate own, List<X509Certificate> chain) {
    /** The value for {@code raft.tls.peer_name}, which is in every node certificate and in no client certificate. */
    public static final String MEMBER_NAME = "member.raftkv";

    static final String CERTIFICATE = "ca.pem";
    public static final String KEY = "ca.key";
    /** The file that contains each of the context's CAs, cross-signed by its predecessor. */
    static final String CROSS_CERTIFICATES = "cross.pem";

    public static final String ROTATE_COMMAND = "raftkvctl tls renew --new-ca";

    /** Java refuses a chain of more than ten certificates. */
    private static final int CHAIN_MAX = 4;

    private static final Pattern NUMBERED = Pattern.compile("CA (\\d{1,6}) of .*");

    private static final Duration CA_VALIDITY = Duration.ofDays(3653);
    /** The longest validity period that Apple's systems accept. */
    private static final Duration CERTIFICATE_VALIDITY = Duration.ofDays(825);
    /** Allows for hosts whose clocks are behind. */
    private static final Duration BACKDATED = Duration.ofHours(1);

    public static Path directory(ContextStore store, String context) {
        Path contexts = store.writable().path().toAbsolutePath();
        return contexts.resolveSibling("ca").resolve(context);
    }

    /** Creates a CA atomically. Never replaces an existing CA. */
    public static CertificateAuthority create(Path directory, String context) {
        IssuedCertificate own = generate("CA of " + context);
        try {
            Path parent = Files.createDirectories(directory.getParent());
            Path next = Files.createTempDirectory(parent, "." + context + "."); // accessible only to its owner
            StagedSecretFile.write(next.resolve(KEY), PemFiles.text(own.key()));
            writePublic(next.resolve(CERTIFICATE), List.of(own.certificate()));
            Files.move(next, directory, StandardCopyOption.ATOMIC_MOVE);
            new LocalDisk().syncDirectory(parent);
        } catch (IOException e) {
            throw new CtlException(
                    ExitCode.NOT_WRITABLE, "cannot create " + directory + ": " + ErrorMessages.reason(e), null, e);
        }
        return new CertificateAuthority(directory, own, List.of());
    }

    /** Creates the next CA, with a name that distinguishes it from the former CAs. */
    public static IssuedCertificate createSuccessor(String context, List<X509Certificate> former) {
        int last =
                former.stream().mapToInt(CertificateAuthority::generation).max().orElse(1);
        return generate("CA " + (last + 1) + " of " + context);
    }

    /** Returns whether the other CA is named as a successor of this CA in the given context. */
    public boolean precedes(X509Certificate other, String context) {
        return generation(other) > generation(own.certificate())
                && CertificateNames.issuer(other).endsWith(" of " + context);
    }

    private static int generation(X509Certificate authority) {
        Matcher name = NUMBERED.matcher(CertificateNames.issuer(authority));
        return name.matches() ? Integer.parseInt(name.group(1)) : 1;
    }

    private static IssuedCertificate generate(String name) {
        Instant from = Instant.now().minus(BACKDATED);
        return new CertificateGenerator(from, from.plus(CA_VALIDITY)).authority(name);
    }

    /** Creates the directory with owner-only access, unless it exists. It becomes durable with its first file. */
    public static void makeDirectory(Path directory) throws IOException {
        Files.createDirectories(directory.getParent());
        Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    /** Writes a world-readable certificate file, because the copies given to clients inherit its mode. */
    public static void writePublic(Path file, List<X509Certificate> certificates) throws IOException {
        StagedSecretFile.write(file, text(certificates));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    }

    public static String text(List<X509Certificate> certificates) {
        return String.join("", certificates.stream().map(PemFiles::text).toList());
    }

    static List<X509Certificate> certificatesIfAny(Path file) throws IOException {
        return Files.exists(file) ? PemFiles.certificates(file) : List.of();
    }

    /**
     * Loads the current context's CA.
     *
     * @throws CtlException if there is no CA or it cannot sign certificates
     */
    static CertificateAuthority load(ContextStore store, String context, Output output) {
        Path directory = directory(store, context);
        if (!Files.exists(directory)) {
            throw CtlException.notFound(
                    "context " + context + " has no CA on this machine: " + directory + " does not exist",
                    "import the recovery kit: raftkvctl kit import FILE; to create the first CA:"
                            + " raftkvctl tls init; if the CA is lost: raftkvctl tls init --replace");
        }
        try {
            new LocalCaRotator(directory).activatePendingKey();
            Path key = directory.resolve(KEY);
            IssuedCertificate own = new IssuedCertificate(
                    PemFiles.certificates(directory.resolve(CERTIFICATE)).get(0), PemFiles.privateKey(key));
            requireUsable(own);
            restrictToOwner(key, output);
            return of(directory, own);
        } catch (IOException e) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    "the CA in " + directory + " cannot be used: " + ErrorMessages.of(e),
                    "restore that directory from your copy, or create a new CA: raftkvctl tls init --replace",
                    e);
        }
    }

    /** A key that cannot be restricted, as on a read-only mount, is still used, because repairs need the CA. */
    private static void restrictToOwner(Path key, Output output) throws IOException {
        if (!PosixFilePermissions.toString(Files.getPosixFilePermissions(key)).endsWith("------")) {
            try {
                Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
                output.info(key + " was not private, and now has mode 600; if it has leaked: " + ROTATE_COMMAND);
            } catch (FileSystemException notPermitted) {
                output.warn(command("other users can read the CA's private key: chmod 600 %s", key));
            }
        }
    }

    static CertificateAuthority of(Path directory, IssuedCertificate own) throws IOException {
        return new CertificateAuthority(
                directory, own, chainOf(own.certificate(), certificatesIfAny(directory.resolve(CROSS_CERTIFICATES))));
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

    /**
     * Returns whether less than a third of the certificate's validity remains and a new certificate would expire later.
     */
    boolean shouldRenew(X509Certificate certificate, Instant now) {
        Instant end = certificate.getNotAfter().toInstant();
        Duration validity = Duration.between(certificate.getNotBefore().toInstant(), end);
        return now.plus(validity.dividedBy(3)).isAfter(end) && maker().until().isAfter(end.plusSeconds(1));
    }

    /** Returns whether clients that trust only the given CA accept this CA's certificates. */
    public boolean isCrossSignedBy(X509Certificate earlier) {
        return chain.stream().anyMatch(link -> PemFiles.isSignedByAny(link, List.of(earlier)));
    }

    /** Cross-signs the next CA. The result is valid until this CA expires. */
    public X509Certificate crossSign(X509Certificate next) {
        return new CertificateGenerator(
                        next.getNotBefore().toInstant(),
                        own.certificate().getNotAfter().toInstant())
                .crossSign(own, next);
    }

    /** Returns PEM text with the certificate, its chain and its private key. */
    public String pem(IssuedCertificate issued) {
        return PemFiles.text(issued.certificate()) + text(chain) + PemFiles.text(issued.key());
    }

    public IssuedCertificate issueForNode(String id, List<String> hosts) {
        return maker().issueNode(own, id, hosts);
    }

    public IssuedCertificate issueForClient(String name) {
        return maker().issueClient(own, name);
    }

    /** Returns a generator whose certificates never outlive the CA. */
    private CertificateGenerator maker() {
        Instant from = Instant.now().minus(BACKDATED);
        Instant until = from.plus(CERTIFICATE_VALIDITY).minusSeconds(1); // both bounds are inclusive
        Instant end = own.certificate().getNotAfter().toInstant();
        return new CertificateGenerator(from, until.isBefore(end) ? until : end);
    }
}
