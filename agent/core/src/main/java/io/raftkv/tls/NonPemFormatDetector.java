package io.raftkv.tls;

import static io.raftkv.util.ShellCommand.command;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;

/** Recognizes files that are often supplied in place of PEM, and explains how to convert them. */
final class NonPemFormatDetector {
    private static final int HEADER_BYTES = 16;
    /** The tag and length of an ASN.1 sequence, in hexadecimal. */
    private static final String SEQUENCE = "30([0-7].|80|81..|82....|83......)";

    private NonPemFormatDetector() {}

    /**
     * Rejects content in a known non-PEM format.
     *
     * @throws IOException with the format's name and a conversion command, if the format is recognized
     */
    static void reject(Path file, byte[] content) throws IOException {
        int length = Math.min(content.length, HEADER_BYTES);
        String header = HexFormat.of().formatHex(content, 0, length);
        if (header.matches(SEQUENCE + "02010330.*")) {
            throw new IOException(
                    file + " is a PKCS #12 file, not PEM: convert it with " + fromPkcs12(file.toString()));
        }
        if (header.startsWith("feedfeed")) {
            throw new IOException(file + " is a Java keystore, not PEM: convert it with keytool -importkeystore"
                    + command(" -srckeystore %s -destkeystore converted.p12, then ", file)
                    + fromPkcs12("converted.p12"));
        }
        if (header.matches(SEQUENCE + "02010[01].*")) {
            throw new IOException(file + " is a private key in DER, not PEM: convert it with openssl pkey -inform DER"
                    + command(" -in %s -out converted.pem", file));
        }
        if (new String(content, 0, length, StandardCharsets.ISO_8859_1).startsWith("LS0tLS1CRUdJ")) {
            throw new IOException(file + " is base64-encoded PEM, as in a Kubernetes secret: decode it with "
                    + command("base64 -d %s", file));
        }
    }

    private static String fromPkcs12(String file) {
        return command("openssl pkcs12 -in %s -nodes -out converted.pem", file)
                + " (add -nokeys for a CA file, and -legacy if OpenSSL reports an unsupported algorithm)";
    }
}
