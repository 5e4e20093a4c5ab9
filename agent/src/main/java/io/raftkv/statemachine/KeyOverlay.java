package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import java.util.Iterator;

/** The differences between a state and the state that an {@link OverlayReader} presents. */
public interface KeyOverlay {
    boolean contains(KeyNamespace namespace, Bytes key);

    /** Returns the value of a key that this overlay contains, or {@code null} if the key is absent. */
    StoredValue get(KeyNamespace namespace, Bytes key);

    /** Returns the keys in a nonempty range that this overlay contains, in scan order. */
    Iterator<Bytes> keysIn(KeyNamespace namespace, KeyRange range, boolean reverse);
}
