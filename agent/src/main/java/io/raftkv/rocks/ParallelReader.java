package io.raftkv.rocks;

import com.google.common.collect.Lists;
import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.statemachine.KeySpace;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.StoredValue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** Implements {@link KeySpace#prefetch} on all cores. Each instance is used once. */
final class ParallelReader {
    /** Fewer reads take less time than waking another thread. */
    private static final int KEYS_PER_TASK = 128;

    private final KeySpaceReader state;
    private final AtomicLong bytesLeft;

    ParallelReader(KeySpaceReader state, long bytesMax) {
        this.state = state;
        this.bytesLeft = new AtomicLong(bytesMax);
    }

    /** Reads in key order, so that neighbors share the blocks of a table. */
    Map<Bytes, Optional<StoredValue>> read(List<Bytes> keys) {
        Map<Bytes, Optional<StoredValue>> values = new HashMap<>();
        if (keys.size() >= 2 * KEYS_PER_TASK) {
            Lists.partition(keys.stream().sorted().distinct().toList(), KEYS_PER_TASK).parallelStream()
                    .map(this::readPart)
                    .toList()
                    .forEach(values::putAll);
        }
        return values;
    }

    private Map<Bytes, Optional<StoredValue>> readPart(List<Bytes> keys) {
        Map<Bytes, Optional<StoredValue>> part = new HashMap<>();
        for (int i = 0; i < keys.size() && bytesLeft.get() > 0; i++) {
            StoredValue value = state.get(KeyNamespace.DATA, keys.get(i));
            bytesLeft.addAndGet(-KeySpace.heapBytes(keys.get(i), value));
            part.put(keys.get(i), Optional.ofNullable(value));
        }
        return part;
    }
}
