package io.raftkv.config;

import io.raftkv.api.StopCause;
import io.raftkv.tls.CertificateChain;
import io.raftkv.tls.CertificateDefectKind;
import io.raftkv.tls.CertificateDefectSeverity;
import io.raftkv.tls.CertificateValidator;
import io.raftkv.tls.PeerName;
import io.raftkv.tls.PemFiles;
import io.raftkv.tls.PlaintextMode;
import io.raftkv.tls.PortTlsFiles;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Reads and validates one of the two TLS sections. An unusable configuration is an error; the agent never falls back to
 * plaintext.
 */
record TlsConfigReader(
        ConfigKey<Boolean> enabled,
        ConfigKey<Path> certificate,
        ConfigKey<Path> key,
        ConfigKey<Path> ca,
        ConfigKey<Boolean> clientAuth,
        ConfigKey<String> plain) {
    static final TlsConfigReader HTTP = new TlsConfigReader(
            ConfigKeys.TLS_ENABLED,
            ConfigKeys.TLS_CERTIFICATE,
            ConfigKeys.TLS_KEY,
            ConfigKeys.TLS_CA,
            ConfigKeys.TLS_CLIENT_AUTH,
            ConfigKeys.TLS_PLAIN);
    static final TlsConfigReader RAFT = new TlsConfigReader(
            ConfigKeys.RAFT_TLS_ENABLED,
            ConfigKeys.RAFT_TLS_CERTIFICATE,
            ConfigKeys.RAFT_TLS_KEY,
            ConfigKeys.RAFT_TLS_CA,
            ConfigKeys.RAFT_TLS_CLIENT_AUTH,
            ConfigKeys.RAFT_TLS_PLAIN);

    TlsConfig read(SettingsParser settings) {
        TlsConfig tls = new TlsConfig(
                settings.value(enabled),
                settings.optional(certificate),
                settings.optional(key),
                settings.optional(ca),
                settings.value(clientAuth),
                PlaintextMode.valueOf(settings.value(plain).toUpperCase(Locale.ROOT)));
        if (!tls.enabled()) {
            rejectIfSet(settings, certificate);
            rejectIfSet(settings, key);
            rejectIfSet(settings, ca);
            rejectIfSet(settings, plain);
            return tls;
        }
        require(settings, certificate, tls.certificate());
        require(settings, key, tls.key());
        if (tls.clientAuth()) {
            require(settings, ca, tls.ca());
        } else if (this.equals(RAFT)) {
            settings.addProblem(clientAuth, "must stay true: members always authenticate to each other");
        }
        Optional<List<X509Certificate>> chain =
                tls.certificate().flatMap(file -> tryRead(settings, certificate, file, PemFiles::certificates));
        Optional<PrivateKey> privateKey = tls.key().flatMap(file -> tryRead(settings, key, file, PemFiles::privateKey));
        Optional<List<X509Certificate>> authorities =
                tls.ca().flatMap(file -> tryRead(settings, ca, file, PemFiles::certificates));
        boolean active = this.equals(HTTP) || settings.value(ConfigKeys.RAFT_ENABLED);
        if (active && chain.isPresent()) {
            checkCertificate(settings, tls, chain.get(), privateKey, authorities);
        }
        return tls;
    }

    /**
     * Reads and validates {@code raft.tls.peer_name}.
     *
     * @param advertised this node's Raft address, as {@code host:port}
     */
    static Optional<PeerName> peerName(SettingsParser settings, String advertised) {
        Optional<PeerName> peerName = settings.optional(ConfigKeys.RAFT_TLS_PEER_NAME)
                .map(name -> new PeerName(name, advertised.replaceFirst(":[0-9]*$", "")));
        if (!settings.value(RAFT.enabled)) {
            RAFT.rejectIfSet(settings, ConfigKeys.RAFT_TLS_PEER_NAME);
        } else if (peerName.isPresent() && settings.value(ConfigKeys.RAFT_ENABLED)) {
            settings.optional(RAFT.certificate).ifPresent(file -> requireName(settings, peerName.get(), file));
        }
        return peerName;
    }

    private static void requireName(SettingsParser settings, PeerName name, Path file) {
        try {
            name.rejectionReason(
                            CertificateChain.of(PemFiles.certificates(file)).leaf())
                    .ifPresent(reason -> settings.addProblem(RAFT.certificate, file + " " + reason));
        } catch (IOException reportedWithItsKey) {
            // Already reported when the section was read.
        }
    }

    private void rejectIfSet(SettingsParser settings, ConfigKey<?> part) {
        if (settings.isSet(part)) {
            settings.addProblem(
                    part, "is set, but " + enabled.name() + " is false: connections would not be encrypted");
        }
    }

    private void require(SettingsParser settings, ConfigKey<Path> part, Optional<Path> value) {
        if (value.isEmpty() && !settings.isSet(part)) {
            settings.addProblem(part, "must be set because " + enabled.name() + " is true");
        }
    }

    /** Reports fatal defects under their keys. Warnings depend on the whole configuration: see {@link PortTlsFilesResolver}. */
    private void checkCertificate(
            SettingsParser settings,
            TlsConfig tls,
            List<X509Certificate> unsorted,
            Optional<PrivateKey> privateKey,
            Optional<List<X509Certificate>> authorities) {
        Path file = tls.certificate().orElseThrow();
        Path keyFile = tls.key().orElse(file);
        Optional<CertificateChain> matching = privateKey.flatMap(found -> CertificateChain.of(unsorted, found));
        if (privateKey.isPresent() && matching.isEmpty()) {
            settings.addProblem(key, PemFiles.keyMismatch(file, keyFile));
        }
        PortTlsFiles files = this.equals(RAFT) && authorities.isPresent()
                ? PortTlsFiles.ofRaft(file, keyFile, tls.ca().orElseThrow(), Optional.empty())
                : PortTlsFiles.ofHttp(file, keyFile, tls.ca());
        CertificateChain chain = matching.orElseGet(() -> CertificateChain.of(unsorted));
        CertificateValidator.defects(files, chain, authorities.orElse(List.of())).stream()
                .filter(defect -> defect.severity() == CertificateDefectSeverity.FATAL)
                .forEach(defect -> settings.addProblem(
                        certificate,
                        defect.message(),
                        defect.kind() == CertificateDefectKind.EXPIRED
                                ? StopCause.CERTIFICATE_EXPIRED
                                : StopCause.BAD_CONFIG,
                        file));
    }

    static <T> Optional<T> tryRead(SettingsParser settings, ConfigKey<Path> part, Path file, PemReader<T> reader) {
        try {
            return Optional.of(reader.read(file));
        } catch (NoSuchFileException e) {
            settings.addProblem(part, "cannot read " + file + ": no such file");
        } catch (AccessDeniedException e) {
            settings.addProblem(part, "cannot read " + file + ": permission denied", StopCause.FILE_UNREADABLE, file);
        } catch (FileSystemException e) {
            settings.addProblem(part, "cannot read " + file + ": " + e);
        } catch (IOException e) {
            String reason = String.valueOf(e.getMessage());
            settings.addProblem(
                    part, reason.contains(file.toString()) ? reason : "cannot read " + file + ": " + reason);
        }
        return Optional.empty();
    }

    /** Parses a PEM file. Exception messages name the file. */
    @FunctionalInterface
    interface PemReader<T> {
        T read(Path file) throws IOException;
    }
}
