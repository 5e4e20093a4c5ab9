package io.raftkv.http.dispatch;

import org.eclipse.jetty.http.HttpFields;

/**
 * The leader's response to one request of a batch.
 *
 * @param position the request's zero-based position in the batch
 */
record ForwardedResponse(int position, int status, HttpFields headers, byte[] body) {}
