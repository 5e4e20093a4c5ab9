package io.raftkv.http.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyField;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.RangeOperation;
import io.raftkv.http.FakeNode;
import io.raftkv.node.revision.RevisionReaderCache;
import io.raftkv.statemachine.ChangeSet;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.MemoryKeySpace;
import io.raftkv.statemachine.OverlayReader;
import io.raftkv.statemachine.StoredValue;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RangeListingTest {
    @Test
    void shouldLimitAResponseToTwoGibibytes() {
        // The gRPC prefix has the whole message's length at offset 1.
        assertThat(ByteBuffer.wrap(firstChunkOfMebibytes(2047)).getInt(1)).isGreaterThan(2047 << 20);
        assertThatThrownBy(() -> firstChunkOfMebibytes(2048)).hasMessageContaining("exceed 2 GiB");
    }

    private static byte[] firstChunkOfMebibytes(int count) {
        StoredValue shared = new StoredValue(1, Bytes.wrap(new byte[1 << 20]));
        ChangeSet keys = new ChangeSet();
        IntStream.range(0, count).forEach(i -> keys.put(KeyNamespace.DATA, Bytes.utf8("k" + i), shared));
        KeySpaceReader view = new OverlayReader(new MemoryKeySpace(), keys);
        RangeOperation.Read all =
                new RangeOperation.Read(KeyRange.ALL, List.of(), KeyField.KEY, false, Long.MAX_VALUE, true);
        return new RangeListing(all, 0, new RevisionReaderCache())
                .first(view, new EtcdResponses(new FakeNode(), view::header), new RangeCounter())
                .content()
                .unsafeArray();
    }
}
