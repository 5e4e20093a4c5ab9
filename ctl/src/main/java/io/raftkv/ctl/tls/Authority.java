package io.raftkv.ctl.tls;

import io.raftkv.api.ExitCode;
import io.raftkv.check.ProblemWords;
import io.raftkv.ctl.access.SecretFile;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.disk.LocalDisk;
import io.raftkv.pem.CertificateMaker;
import io.raftkv.pem.CertificateMaker.Issued;
import io.raftkv.pem.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** The CA of one context: {@code ca/CONTEXT/ca.pem} and {@code ca.key} beside the context file. */
record Authority(Path directory, Issued own) {
    /** In the certificate of every node and of no client, for {@code raft.tls.peer_name}. */
    static final String MEMBER = "member.raftkv";

    static final String CERTIFICATE = "ca.pem";
    static final String KEY = "ca.key";

    private static final Duration OWN_LIFE = Duration.ofDays(3653);
    /** The most that Apple's systems accept. */
    private static final Duration LIFE = Duration.ofDays(825);
    /** For machines whose clocks are behind. */
    private static final Duration BACKDATED = Duration.ofHours(1);

    static Path directory(Invocation invocation) {
        return directory(invocation, invocation.context().name());
    }

    static Path directory(Invocation invocation, String context) {
        Path contexts = invocation.contextStore().writable().path().toAbsolutePath();
        return contexts.resolveSibling("ca").resolve(context);
    }

    /** Whole or not at all, and never in place of another. */
    static Authority create(Path directory, String context) {
        Instant from = Instant.now().minus(BACKDATED);
        Issued own = new CertificateMaker(from, from.plus(OWN_LIFE)).authority("CA of " + context);
        try {
            Path all = Files.createDirectories(directory.getParent());
            Path next = Files.createTempDirectory(all, "." + context + "."); // only its owner may enter
            write(next.resolve(KEY), PemFiles.text(own.key()));
            write(next.resolve(CERTIFICATE), PemFiles.text(own.certificate()));
            // Copies of it go to clients, and take its mode along.
            Files.setPosixFilePermissions(next.resolve(CERTIFICATE), PosixFilePermissions.fromString("rw-r--r--"));
            Files.move(next, directory, StandardCopyOption.ATOMIC_MOVE);
            new LocalDisk().syncDirectory(all);
            new LocalDisk().syncDirectory(all.getParent());
        } catch (IOException e) {
            throw new CtlException(
                    ExitCode.NOT_WRITABLE, "cannot make " + directory + ": " + ProblemWords.reason(e), null, e);
        }
        return new Authority(directory, own);
    }

    /** A file on this machine that only its owner can read. */
    static void write(Path file, String pem) throws IOException {
        try (SecretFile next = SecretFile.prepare(file, pem.strip())) {
            next.putInPlace();
        }
    }

    /** @throws CtlException when there is none, or it cannot sign */
    static Authority of(Invocation invocation) {
        return of(invocation, invocation.context().name());
    }

    static Authority of(Invocation invocation, String context) {
        Path directory = directory(invocation, context);
        if (!Files.exists(directory)) {
            throw new CtlException(
                    ExitCode.NOT_FOUND,
                    "context " + context + " has no CA on this machine: there is no " + directory,
                    "copy that directory from the machine that has it; for a first CA: raftkvctl tls init");
        }
        try {
            Path key = directory.resolve(KEY);
            Issued own = new Issued(
                    PemFiles.certificates(directory.resolve(CERTIFICATE)).get(0), PemFiles.privateKey(key));
            requireUsable(own);
            if (!PosixFilePermissions.toString(Files.getPosixFilePermissions(key))
                    .endsWith("------")) {
                invocation.warn("others may read the key of the CA: chmod 600 " + key);
            }
            return new Authority(directory, own);
        } catch (IOException e) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    "the CA in " + directory + " cannot be used: " + ProblemWords.of(e),
                    "put your copy of that directory back, or change to another CA: raftkvctl runbook certificates",
                    e);
        }
    }

    private static void requireUsable(Issued own) throws IOException {
        if (!PemFiles.isPair(own.certificate(), own.key())) {
            throw new IOException(KEY + " does not belong to " + CERTIFICATE);
        }
        if (!CertificateMaker.hasMade(own.certificate())) {
            throw new IOException("raftkvctl tls init has not made it");
        }
        Instant end = own.certificate().getNotAfter().toInstant();
        if (end.isBefore(Instant.now())) {
            throw new IOException("it expired at " + end);
        }
    }

    Path certificateFile() {
        return directory.resolve(CERTIFICATE);
    }

    boolean hasSigned(X509Certificate certificate) {
        return PemFiles.isSigned(certificate, List.of(own.certificate()));
    }

    /** Whether less than a third of its life is left, and a new one would last longer. */
    boolean wouldProlong(X509Certificate certificate, Instant now) {
        Instant end = certificate.getNotAfter().toInstant();
        Duration life = Duration.between(certificate.getNotBefore().toInstant(), end);
        return now.plus(life.dividedBy(3)).isAfter(end) && maker().until().isAfter(end.plusSeconds(1));
    }

    Issued forNode(String id, List<String> hosts) {
        return maker().node(own, id, hosts);
    }

    Issued forClient(String name) {
        return maker().client(own, name);
    }

    /** Nothing outlives the CA. */
    private CertificateMaker maker() {
        Instant from = Instant.now().minus(BACKDATED);
        Instant until = from.plus(LIFE).minusSeconds(1); // both ends count
        Instant end = own.certificate().getNotAfter().toInstant();
        return new CertificateMaker(from, until.isBefore(end) ? until : end);
    }
}
