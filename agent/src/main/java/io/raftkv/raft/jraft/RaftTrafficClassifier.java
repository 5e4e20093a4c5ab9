package io.raftkv.raft.jraft;

import java.nio.charset.StandardCharsets;

/** Distinguishes another member's Raft requests from other traffic on a Raft port. */
public final class RaftTrafficClassifier {
    /** Number of initial bytes needed to classify a connection. */
    public static final int PREFIX_BYTES = 256;

    private static final int BOLT_V1 = 1;
    private static final int BOLT_V2 = 2;
    private static final int TLS_HANDSHAKE = 0x16;
    private static final int TLS_MAJOR_VERSION = 3;
    // Every request of the engine carries the name of its message class right after the frame's fixed header.
    private static final String MESSAGE_PACKAGE = "com.alipay.sofa.jraft.rpc.";

    private RaftTrafficClassifier() {}

    /**
     * Returns whether a connection starts like a Raft request.
     *
     * @param prefix the connection's first bytes
     * @param tls whether to expect TLS, in which case only the start of the handshake is checked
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
