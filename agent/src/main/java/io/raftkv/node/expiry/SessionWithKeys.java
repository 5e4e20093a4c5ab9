package io.raftkv.node.expiry;

import io.raftkv.command.Bytes;
import java.util.List;

public record SessionWithKeys(ActiveSession session, List<Bytes> keys) {}
