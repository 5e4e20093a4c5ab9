package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import java.util.Optional;

/** Receives the keys of a scan that loads no values and can skip keys. */
@FunctionalInterface
public interface KeyVisitor {
    /** Visits one key, and returns the lower bound of the next key to visit, or empty to stop. */
    Optional<Bytes> visit(Bytes key);
}
