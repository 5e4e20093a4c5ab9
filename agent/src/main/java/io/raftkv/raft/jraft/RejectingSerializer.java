package io.raftkv.raft.jraft;

import com.alipay.remoting.exception.DeserializationException;
import com.alipay.remoting.serialization.Serializer;
import java.nio.charset.StandardCharsets;

/**
 * Replaces Hessian on the Raft port and rejects all deserialization. Every Raft message is a protobuf type with its own
 * serializer, so no legitimate message reaches the generic serializer. Letting callers name classes to instantiate has
 * led to remote code execution (CVE-2024-46983).
 */
final class RejectingSerializer implements Serializer {
    /** Serializes an error response as text, which is all that the peer needs. */
    @Override
    public byte[] serialize(Object object) {
        return String.valueOf(object).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public <T> T deserialize(byte[] data, String className) throws DeserializationException {
        throw new DeserializationException("the Raft port accepts only Raft messages");
    }
}
