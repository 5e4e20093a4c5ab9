package io.raftkv.tls;

import java.io.ByteArrayOutputStream;

/** Encodes ASN.1 elements in DER (ITU-T X.690), the encoding of certificates and keys. */
final class DerEncoder {
    static final int OCTET_STRING = 0x04;
    static final int SEQUENCE = 0x30;

    private DerEncoder() {}

    /** Encodes an element whose value is the concatenation of the parts. The value must be smaller than 16 MiB. */
    static byte[] element(int tag, byte[]... parts) {
        ByteArrayOutputStream value = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            value.writeBytes(part);
        }
        int length = value.size();
        ByteArrayOutputStream element = new ByteArrayOutputStream();
        element.write(tag);
        if (length >= 0x80) {
            int bytes = length < 0x100 ? 1 : length < 0x10000 ? 2 : 3;
            element.write(0x80 | bytes);
            for (int i = bytes - 1; i > 0; i--) {
                element.write(length >> (8 * i));
            }
        }
        element.write(length);
        element.writeBytes(value.toByteArray());
        return element.toByteArray();
    }

    static byte[] sequence(byte[]... parts) {
        return element(SEQUENCE, parts);
    }

    static byte[] octets(byte[] value) {
        return element(OCTET_STRING, value);
    }
}
