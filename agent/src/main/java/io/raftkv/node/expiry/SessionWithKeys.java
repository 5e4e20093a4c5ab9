package io.raftkv.node.expiry;

import io.raftkv.command.Bytes;
import java.util.List;

/** A session and the first of its attached keys, up to the requested limit. */
public record SessionWithKeys(ActiveSession session, List<Bytes> keys) {}
