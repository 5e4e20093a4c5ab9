package io.raftkv.tls;

import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads a port's credentials when its files change. New connections use the {@link #current} credentials, and open
 * connections are unaffected. Invalid files leave the active credentials in place. One thread polls; any thread may
 * read.
 */
public final class CertificateReloader {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateReloader.class);
    /**
     * Read from the target of a symbolic link. {@code ctime} also detects a permission change and a copy that preserved
     * its modification time.
     */
    private static final String CHANGE_ATTRIBUTES = "unix:dev,ino,size,lastModifiedTime,ctime";

    private final String port;
    private final PortTlsFiles files;
    private List<Map<String, Object>> lastSeen;
    private List<Map<String, Object>> lastRead;
    private volatile TlsCredentials current;
    private volatile Optional<String> problem = Optional.empty();

    /**
     * Loads the initial credentials.
     *
     * @throws IOException if the files cannot be used; the node must then fail to start, and never fall back to
     *     plaintext
     */
    public CertificateReloader(PortTlsFiles files) throws IOException {
        this.port = files.usage().raftPort() ? "raft" : "http";
        this.files = files;
        lastSeen = readAttributes(files);
        lastRead = lastSeen;
        current = TlsCredentials.read(files);
        logWarnings();
    }

    /** Returns {@code http} or {@code raft}. */
    public String port() {
        return port;
    }

    public PortTlsFiles files() {
        return files;
    }

    public TlsCredentials current() {
        return current;
    }

    /** Returns the reason why the files' current content was rejected, if any. */
    public Optional<String> problem() {
        return problem;
    }

    /**
     * Reloads changed files once two consecutive polls find them identical, because an update of several files may be
     * in progress. Rejected files are retried on every poll, because a certificate can become valid without a file
     * change.
     */
    public void reloadIfChanged() {
        List<Map<String, Object>> attributes = readAttributes(files);
        boolean stable = attributes.equals(lastSeen);
        lastSeen = attributes;
        if (!stable || (attributes.equals(lastRead) && problem.isEmpty())) {
            return;
        }
        lastRead = attributes;
        try {
            activate(CertificateReloadValidator.read(files, current));
        } catch (IOException | RuntimeException e) {
            reject(ErrorMessages.of(e));
        }
    }

    private void activate(TlsCredentials next) {
        current = next;
        problem = Optional.empty();
        LOG.info(
                "certificate reloaded port={} file={} sha256={} not_after={} authorities={}",
                port,
                files.certificate(),
                PemFiles.fingerprint(next.certificate()),
                next.firstToExpire().getNotAfter().toInstant(),
                next.authorities().size());
        logWarnings();
    }

    private void logWarnings() {
        for (String warning : current.warnings()) {
            LOG.warn("peers may reject this certificate port={} reason=\"{}\"", port, warning);
        }
    }

    private void reject(String reason) {
        if (!problem.equals(Optional.of(reason))) {
            LOG.warn(
                    "certificate files cannot be used, the previous files remain active port={} reason=\"{}\"",
                    port,
                    reason);
        }
        problem = Optional.of(reason);
    }

    private static List<Map<String, Object>> readAttributes(PortTlsFiles files) {
        return files.all().stream().map(CertificateReloader::attributesOf).toList();
    }

    private static Map<String, Object> attributesOf(Path file) {
        try {
            return Files.readAttributes(file, CHANGE_ATTRIBUTES);
        } catch (IOException reportedWhenItIsRead) {
            return Map.of();
        }
    }
}
