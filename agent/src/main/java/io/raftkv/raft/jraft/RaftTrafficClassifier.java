package io.raftkv.raft.jraft;

import java.nio.charset.StandardCharsets;

/** Distinguishes requests of another member's engine from anything else that may arrive at a Raft port. */
public final class RaftTrafficClassifier {
    /** How many bytes of a connection are needed for that. */
    public static final int PREFIX_BYTES = 256;

    private static final int BOLT_V1 = 1;
    private static final int BOLT_V2 = 2;
    private static final int TLS_HANDSHAKE = 0x16;
    private static final int TLS_MAJOR_VERSION = 3;
    // Every request of the engine carries the name of its message class right after the frame's fixed header.
    private static final String MESSAGE_PACKAGE = "com.alipay.sofa.jraft.rpc.";

    private RaftTrafficClassifier() {}

    /**
     * @param prefix the first bytes of a connection
     * @param tls whether to look for a call by TLS, of which only the start of a handshake is visible
     */
    public static boolean isRequest(byte[] prefix, boolean tls) {
        if (prefix.length < 2) {
            return false;
        }
        if (tls) {
            return isTlsStart(prefix[0]) && prefix[1] == TLS_MAJOR_VERSION;
        }
        return isPlaintextStart(prefix[0]) && new String(prefix, StandardCharsets.ISO_8859_1).contains(MESSAGE_PACKAGE);
    }

    static boolean isTlsStart(byte first) {
        return first == TLS_HANDSHAKE;
    }

    static boolean isPlaintextStart(byte first) {
        return first == BOLT_V1 || first == BOLT_V2;
    }
}
