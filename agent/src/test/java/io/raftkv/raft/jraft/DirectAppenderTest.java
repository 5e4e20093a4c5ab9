package io.raftkv.raft.jraft;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.core.NodeImpl;
import io.raftkv.raft.OutcomeUnknownException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** Whoever is told that nothing was written may write again, so only that may be said which is certain. */
final class DirectAppenderTest {
    @Test
    void shouldReportOutcomeUnknownWhenEngineFailsDuringAppend() {
        DirectAppender proposals = new DirectAppender(new NodeImpl()); // not started, so appending fails within it

        assertThatThrownBy(() -> proposals.append(ByteBuffer.allocate(1), status -> {}))
                .isInstanceOf(OutcomeUnknownException.class);
    }
}
