package io.raftkv.raft.jraft;

import com.alipay.remoting.exception.DeserializationException;
import com.alipay.remoting.serialization.Serializer;
import java.nio.charset.StandardCharsets;

/**
 * Replaces Hessian on the Raft port. Every Raft message is a protobuf type with its own serializer. Only objects that
 * nobody sends on purpose would reach the general serializer. Letting callers name classes to instantiate has led to
 * remote code execution (CVE-2024-46983).
 */
final class RejectingSerializer implements Serializer {
    /** An error on its way back. The other side only needs its text. */
    @Override
    public byte[] serialize(Object object) {
        return String.valueOf(object).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public <T> T deserialize(byte[] data, String className) throws DeserializationException {
        throw new DeserializationException("the Raft port accepts only Raft messages");
    }
}
