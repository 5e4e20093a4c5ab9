package io.raftkv.tls;

import java.nio.ByteBuffer;
import java.util.HexFormat;

/** Converts legacy private key formats to PKCS #8 (RFC 5208), the only format that the JDK reads. */
final class Pkcs8Converter {
    private static final int EC_PARAMETERS = 0xA0;
    private static final byte[] VERSION = HexFormat.of().parseHex("020100");
    private static final byte[] RSA = HexFormat.of().parseHex("300d06092a864886f70d0101010500");
    private static final byte[] EC = HexFormat.of().parseHex("06072a8648ce3d0201");

    private Pkcs8Converter() {}

    /**
     * Converts an RSA key.
     *
     * @param key a PKCS #1 RSAPrivateKey (RFC 8017)
     */
    static byte[] ofRsa(byte[] key) {
        return DerEncoder.sequence(VERSION, RSA, DerEncoder.octets(key));
    }

    /**
     * Converts an EC key.
     *
     * @param key a SEC 1 ECPrivateKey (RFC 5915)
     * @throws IllegalArgumentException if the key is corrupt or does not name its curve
     */
    static byte[] ofEc(byte[] key) {
        return DerEncoder.sequence(VERSION, DerEncoder.sequence(EC, curve(key)), DerEncoder.octets(key));
    }

    private static byte[] curve(byte[] key) {
        ByteBuffer elements = ByteBuffer.wrap(element(ByteBuffer.wrap(key), DerEncoder.SEQUENCE));
        while (elements.hasRemaining()) {
            int tag = elements.get(elements.position()) & 0xFF;
            byte[] value = element(elements, tag);
            if (tag == EC_PARAMETERS) {
                return value;
            }
        }
        throw new IllegalArgumentException("it does not name its curve");
    }

    private static byte[] element(ByteBuffer in, int tag) {
        if (in.remaining() < 2 || (in.get() & 0xFF) != tag) {
            throw new IllegalArgumentException("it is not complete");
        }
        int length = in.get() & 0xFF;
        if (length >= 0x80) {
            int bytes = length & 0x7F;
            length = 0;
            for (int i = 0; i < bytes && in.hasRemaining(); i++) {
                length = (length << 8) | (in.get() & 0xFF);
            }
        }
        if (length < 0 || length > in.remaining()) {
            throw new IllegalArgumentException("it is not complete");
        }
        byte[] value = new byte[length];
        in.get(value);
        return value;
    }
}
