package io.raftkv.raft.jraft;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.core.NodeImpl;
import io.raftkv.raft.OutcomeUnknownException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** A client may retry a write that reportedly had no effect, so an uncertain failure must report an unknown outcome. */
final class DirectAppenderTest {
    @Test
    void shouldReportOutcomeUnknownWhenEngineFailsDuringAppend() {
        DirectAppender proposals = new DirectAppender(new NodeImpl()); // The node is not started, so appending fails.

        assertThatThrownBy(() -> proposals.append(ByteBuffer.allocate(1), status -> {}))
                .isInstanceOf(OutcomeUnknownException.class);
    }
}
