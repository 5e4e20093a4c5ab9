package io.raftkv.tls;

import io.raftkv.disk.TextFileReader;
import io.raftkv.util.InvariantViolation;
import io.raftkv.util.Sha256;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads and writes certificates and private keys in PEM (RFC 7468). Text outside the PEM blocks is ignored. Error
 * messages name the file and the expected content.
 */
public final class PemFiles {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);
    private static final List<String> CERTIFICATE_LABELS = List.of("CERTIFICATE", "X509 CERTIFICATE", "PKCS7");
    private static final String ENCRYPTED = "ENCRYPTED";
    private static final String CONVERSION_HINT = "convert the key with openssl pkcs8 -topk8 -nocrypt";
    private static final String FORMAT_HINT =
            "; convert other formats to PEM with openssl pkcs12 -nodes, openssl pkey -inform DER or base64 -d";
    private static final int LINE_CHARS = 64;
    private static final List<String> KEY_ALGORITHMS = List.of("RSA", "EC", "Ed25519");

    private PemFiles() {}

    /** Returns a file's certificates in the file's order. {@link CertificateChain} sorts them. */
    public static List<X509Certificate> certificates(Path file) throws IOException {
        return certificates(file, TextFileReader.bytes(file));
    }

    /**
     * Parses the certificates of a file that may be on another host.
     *
     * @param content the file's content
     */
    public static List<X509Certificate> certificates(Path file, byte[] content) throws IOException {
        List<Block> blocks = blocks(content);
        List<X509Certificate> certificates = new ArrayList<>();
        try {
            if (blocks.isEmpty() && content.length > 0 && content[0] == DerEncoder.SEQUENCE) {
                certificates.addAll(parseCertificates(content));
            }
            for (Block block : blocks) {
                if (CERTIFICATE_LABELS.contains(block.label())) {
                    certificates.addAll(
                            parseCertificates(Base64.getMimeDecoder().decode(block.body())));
                }
            }
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(
                    file + " is corrupt, or is not PEM, DER or PKCS #7: " + e.getMessage() + FORMAT_HINT, e);
        }
        if (certificates.isEmpty()) {
            List<String> labels = blocks.stream().map(Block::label).distinct().toList();
            throw new IOException(file + " contains no PEM certificate"
                    + (labels.isEmpty() ? FORMAT_HINT : ", only: " + String.join(", ", labels)));
        }
        return certificates;
    }

    private static List<X509Certificate> parseCertificates(byte[] der) throws GeneralSecurityException {
        return CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(der)).stream()
                .map(X509Certificate.class::cast)
                .toList();
    }

    /** Reads the file's first private key, in PKCS #8 or the legacy RSA (PKCS #1) or EC (SEC 1) format. */
    public static PrivateKey privateKey(Path file) throws IOException {
        for (Block block : blocks(TextFileReader.bytes(file))) {
            if (!block.label().endsWith("PRIVATE KEY")) {
                continue;
            }
            if (block.text().contains(ENCRYPTED)) {
                throw new IOException(
                        file + " contains an encrypted key, which the agent cannot decrypt: " + CONVERSION_HINT);
            }
            try {
                byte[] key = Base64.getMimeDecoder().decode(block.body());
                return decodePrivateKey(
                        file,
                        switch (block.label()) {
                            case "RSA PRIVATE KEY" -> Pkcs8Converter.ofRsa(key);
                            case "EC PRIVATE KEY" -> Pkcs8Converter.ofEc(key);
                            default -> key;
                        });
            } catch (IllegalArgumentException e) {
                throw new IOException(file + " is corrupt: its key cannot be decoded: " + e.getMessage(), e);
            }
        }
        throw new IOException(file + " contains no private key in PEM (BEGIN PRIVATE KEY, PKCS #8)" + FORMAT_HINT);
    }

    /** Returns a message if a block has no END line. The methods above skip such a block. */
    static Optional<String> truncation(Path file) throws IOException {
        String text = ascii(TextFileReader.bytes(file));
        return BLOCK.matcher(text).replaceAll("").contains("-----BEGIN")
                ? Optional.of(file + " is not complete: a block in it has no END line")
                : Optional.empty();
    }

    /** Returns the message for a private key that matches none of a file's certificates. */
    public static String keyMismatch(Path certificate, Path key) {
        return key + " does not belong to the certificate in " + certificate
                + ": use the key with which that certificate was requested";
    }

    public static String text(X509Certificate certificate) {
        return text("CERTIFICATE", encoded(certificate));
    }

    public static String text(PrivateKey key) {
        return text("PRIVATE KEY", key.getEncoded());
    }

    /** Returns the certificate's SHA-256 fingerprint, as computed by {@code openssl x509 -fingerprint -sha256}. */
    public static String fingerprint(X509Certificate certificate) {
        return Sha256.of(encoded(certificate));
    }

    private static String text(String label, byte[] content) {
        String body = Base64.getMimeEncoder(LINE_CHARS, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
    }

    private static byte[] encoded(X509Certificate certificate) {
        try {
            return certificate.getEncoded();
        } catch (GeneralSecurityException e) {
            throw new InvariantViolation("cannot encode the certificate", e);
        }
    }

    /** Returns whether the private key matches the certificate. */
    public static boolean isPair(X509Certificate certificate, PrivateKey key) {
        String algorithm = switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> key.getAlgorithm();
        };
        byte[] probe = {1, 2, 3};
        try {
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            signature.update(probe);
            byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            signature.update(probe);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            // Keys of different algorithms cannot match.
            return false;
        }
    }

    /** Returns whether any of the CAs signed the certificate. */
    public static boolean isSignedByAny(X509Certificate certificate, List<X509Certificate> authorities) {
        for (X509Certificate authority : authorities) {
            try {
                certificate.verify(authority.getPublicKey());
                return true;
            } catch (GeneralSecurityException e) {
                // Another CA may have signed it.
                continue;
            }
        }
        return false;
    }

    private static PrivateKey decodePrivateKey(Path file, byte[] encoded) throws IOException {
        for (String algorithm : KEY_ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(encoded));
            } catch (GeneralSecurityException e) {
                // Try the next algorithm. The JDK needs the algorithm up front, although PKCS #8 encodes it.
                continue;
            }
        }
        throw new IOException(file + " contains a key of an unsupported type; supported types are "
                + String.join(", ", KEY_ALGORITHMS));
    }

    /** PEM blocks are ASCII, in UTF-16 with NUL between the characters. The text around them can have any encoding. */
    private static String ascii(byte[] content) {
        return new String(content, StandardCharsets.ISO_8859_1).replace("\0", "");
    }

    private static List<Block> blocks(byte[] content) {
        // Values copied from JSON or an environment variable have escaped line breaks. Base64 has no backslash.
        return BLOCK.matcher(ascii(content).replace("\\r", "\r").replace("\\n", "\n"))
                .results()
                .map(match -> new Block(match.group(1), match.group(2), match.group()))
                .toList();
    }

    /**
     * A PEM block.
     *
     * @param body the text between the BEGIN and END lines
     * @param text the entire block
     */
    private record Block(String label, String body, String text) {}
}
