package io.raftkv.http.dispatch;

import org.eclipse.jetty.http.HttpFields;

/**
 * A client's request in the form that the leader receives.
 *
 * @param target the percent-encoded path and query
 */
record ForwardedRequest(String method, String target, HttpFields headers, byte[] body) {}
