/**
 * Contains the typed agent client and its minimal HTTP transport.
 *
 * <p>A request is retried only if it is a read or is known to have had no effect, and only within the caller's timeout.
 * Responses with a different cluster ID or epoch than the first are rejected. Tokens are read from a file or the
 * environment and are never printed. The JDK's {@code HttpURLConnection} must not be used, because it retries requests
 * automatically.
 *
 * <p>The clients and the transport are thread-safe. This package depends on {@code io.raftkv.api}, on {@code context}
 * for addresses and TLS files, and on the CLI's error types, but not on any command.
 */
package io.raftkv.ctl.base.client;
