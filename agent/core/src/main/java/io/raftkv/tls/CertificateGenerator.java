package io.raftkv.tls;

import static io.raftkv.tls.DerEncoder.element;
import static io.raftkv.tls.DerEncoder.octets;
import static io.raftkv.tls.DerEncoder.sequence;

import io.raftkv.util.Check;
import io.raftkv.util.InvariantViolation;
import io.raftkv.util.Sha256;
import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/**
 * Generates X.509 certificates (RFC 5280) with new ECDSA P-256 keys. The JDK has no public API for this.
 *
 * @param from the start of the validity period
 * @param until the end of the validity period
 */
public record CertificateGenerator(Instant from, Instant until) {
    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int UTF8_STRING = 0x0C;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int SET = 0x31;
    private static final int KEY_ID = 0x80;
    private static final int DNS_NAME = 0x82;
    private static final int IP_ADDRESS = 0x87;
    private static final int EXTENSIONS = 0xA3;

    private static final byte[] VERSION_3 = hex("a003020102");
    private static final byte[] TRUE = hex("0101ff");
    private static final byte[] ECDSA_WITH_SHA256 = sequence(hex("06082a8648ce3d040302"));
    private static final byte[] COMMON_NAME = hex("0603550403");
    private static final byte[] SUBJECT_KEY_ID = hex("0603551d0e");
    private static final byte[] KEY_USAGE = hex("0603551d0f");
    private static final byte[] ALTERNATIVE_NAMES = hex("0603551d11");
    private static final byte[] BASIC_CONSTRAINTS = hex("0603551d13");
    private static final byte[] AUTHORITY_KEY_ID = hex("0603551d23");
    private static final byte[] EXTENDED_KEY_USAGE = hex("0603551d25");
    private static final byte[] DIGITAL_SIGNATURE = hex("03020780");
    private static final byte[] CERT_AND_CRL_SIGN = hex("03020106");
    private static final byte[] SERVER_AUTH = hex("06082b06010505070301");
    private static final byte[] CLIENT_AUTH = hex("06082b06010505070302");

    private static final int SERIAL_BITS = 126;
    private static final int KEY_ID_BYTES = 20;
    private static final int NAME_CHARS_MAX = 64;
    private static final Instant FOUR_DIGIT_YEARS = Instant.parse("2050-01-01T00:00:00Z");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** Generates a self-signed CA. */
    public IssuedCertificate authority(String name) {
        KeyPair keys = generateKeyPair();
        return sign(
                name,
                keys,
                subject(name),
                keys.getPrivate(),
                critical(BASIC_CONSTRAINTS, sequence(TRUE)),
                critical(KEY_USAGE, CERT_AND_CRL_SIGN),
                extension(SUBJECT_KEY_ID, octets(keyId(keys.getPublic()))));
    }

    /**
     * Generates a cross certificate (RFC 5280, section 3.2): one CA's name and key, signed by another CA. A peer that
     * trusts the signer accepts the first CA's certificates if the chain includes the cross certificate.
     */
    public X509Certificate crossSign(IssuedCertificate signer, X509Certificate authority) {
        X509Certificate issuer = signer.certificate();
        return certificate(
                authority.getSubjectX500Principal().getEncoded(),
                authority.getPublicKey(),
                issuer.getSubjectX500Principal().getEncoded(),
                signer.key(),
                critical(BASIC_CONSTRAINTS, sequence(TRUE)),
                critical(KEY_USAGE, CERT_AND_CRL_SIGN),
                extension(SUBJECT_KEY_ID, octets(keyId(authority.getPublicKey()))),
                extension(AUTHORITY_KEY_ID, sequence(element(KEY_ID, keyId(issuer.getPublicKey())))));
    }

    /**
     * Issues a certificate for both server and client authentication.
     *
     * @param hosts the node's DNS names and IP addresses; each must satisfy {@link CertificateNames#isHost}
     */
    public IssuedCertificate issueNode(IssuedCertificate authority, String name, List<String> hosts) {
        Check.argument(!hosts.isEmpty(), "the certificate of %s names no host", name);
        byte[][] names =
                hosts.stream().map(CertificateGenerator::alternativeName).toArray(byte[][]::new);
        return issueLeaf(
                authority, name, sequence(SERVER_AUTH, CLIENT_AUTH), extension(ALTERNATIVE_NAMES, sequence(names)));
    }

    /** Issues a client-only certificate without host names. */
    public IssuedCertificate issueClient(IssuedCertificate authority, String name) {
        return issueLeaf(authority, name, sequence(CLIENT_AUTH), new byte[0]);
    }

    private IssuedCertificate issueLeaf(
            IssuedCertificate authority, String name, byte[] extendedKeyUsage, byte[] names) {
        KeyPair keys = generateKeyPair();
        X509Certificate issuer = authority.certificate();
        return sign(
                name,
                keys,
                issuer.getSubjectX500Principal().getEncoded(),
                authority.key(),
                critical(BASIC_CONSTRAINTS, sequence()),
                critical(KEY_USAGE, DIGITAL_SIGNATURE),
                extension(EXTENDED_KEY_USAGE, extendedKeyUsage),
                extension(SUBJECT_KEY_ID, octets(keyId(keys.getPublic()))),
                extension(AUTHORITY_KEY_ID, sequence(element(KEY_ID, keyId(issuer.getPublicKey())))),
                names);
    }

    /**
     * Returns whether this class generated the CA. Other tools derive key identifiers differently, so certificates
     * issued here would not match their CAs.
     */
    public static boolean isGeneratedCa(X509Certificate authority) {
        return authority.getPublicKey().getAlgorithm().equals("EC")
                && Arrays.equals(
                        authority.getExtensionValue("2.5.29.14"), octets(octets(keyId(authority.getPublicKey()))));
    }

    private IssuedCertificate sign(
            String name, KeyPair keys, byte[] issuer, PrivateKey issuerKey, byte[]... extensions) {
        return new IssuedCertificate(
                certificate(subject(name), keys.getPublic(), issuer, issuerKey, extensions), keys.getPrivate());
    }

    private X509Certificate certificate(
            byte[] subject, PublicKey key, byte[] issuer, PrivateKey issuerKey, byte[]... extensions) {
        BigInteger serial = new BigInteger(SERIAL_BITS, new SecureRandom()).setBit(SERIAL_BITS);
        byte[] content = sequence(
                VERSION_3,
                element(INTEGER, serial.toByteArray()),
                ECDSA_WITH_SHA256,
                issuer,
                sequence(time(from), time(until)),
                subject,
                key.getEncoded(),
                element(EXTENSIONS, sequence(extensions)));
        try {
            Signature signature = Signature.getInstance("SHA256withECDSA");
            signature.initSign(issuerKey);
            signature.update(content);
            byte[] encoded = sequence(content, ECDSA_WITH_SHA256, element(BIT_STRING, new byte[1], signature.sign()));
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded));
        } catch (GeneralSecurityException e) {
            throw new InvariantViolation("cannot sign a certificate", e);
        }
    }

    private static KeyPair generateKeyPair() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new InvariantViolation("the P-256 curve is unavailable", e);
        }
    }

    private static byte[] subject(String name) {
        byte[] text = name.substring(0, Math.min(name.length(), NAME_CHARS_MAX)).getBytes(StandardCharsets.UTF_8);
        return sequence(element(SET, sequence(COMMON_NAME, element(UTF8_STRING, text))));
    }

    private static byte[] alternativeName(String host) {
        Check.argument(CertificateNames.isHost(host), "'%s' is neither the name nor the address of a host", host);
        return CertificateNames.address(host)
                .map(address -> element(IP_ADDRESS, address.getAddress()))
                .orElseGet(() -> element(DNS_NAME, host.getBytes(StandardCharsets.US_ASCII)));
    }

    private static byte[] time(Instant instant) {
        String text = TIME.format(instant);
        return instant.isBefore(FOUR_DIGIT_YEARS)
                ? element(UTC_TIME, text.substring(2).getBytes(StandardCharsets.US_ASCII))
                : element(GENERALIZED_TIME, text.getBytes(StandardCharsets.US_ASCII));
    }

    private static byte[] keyId(PublicKey key) {
        return Arrays.copyOf(Sha256.newDigest().digest(key.getEncoded()), KEY_ID_BYTES);
    }

    private static byte[] extension(byte[] oid, byte[] value) {
        return sequence(oid, octets(value));
    }

    private static byte[] critical(byte[] oid, byte[] value) {
        return sequence(oid, TRUE, octets(value));
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }
}
