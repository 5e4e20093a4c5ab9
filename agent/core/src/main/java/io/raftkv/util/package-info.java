/**
 * Precondition and invariant checks that stay enabled in production, unlike Java's {@code assert}.
 *
 * <p>A violated precondition is the caller's error and throws {@link java.lang.IllegalArgumentException}. A violated
 * invariant means that the process can no longer be trusted; it throws {@link io.raftkv.util.InvariantViolation}, which
 * stops the node.
 *
 * <p>The package also holds small shared utilities, such as checksums, daemon threads and thread dumps. It has no
 * dependencies.
 */
package io.raftkv.util;
