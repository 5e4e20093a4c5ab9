package io.raftkv.history;

import java.nio.ByteBuffer;

/** @param number unsigned, 32 bits */
record RingBufferEntry(long number, ByteBuffer content) {}
