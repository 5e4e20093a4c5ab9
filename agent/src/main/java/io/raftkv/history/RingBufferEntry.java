package io.raftkv.history;

import java.nio.ByteBuffer;

/**
 * A record in a {@link FileRingBuffer}.
 *
 * @param number an unsigned 32-bit record number
 */
record RingBufferEntry(long number, ByteBuffer content) {}
