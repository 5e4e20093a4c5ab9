/**
 * The HTTP API's request pipeline, implemented with Jetty core handlers and a route table instead of servlets.
 *
 * <p>The handlers in {@code http.endpoint} parse a request, call {@code node} and respond when the returned future
 * completes, so Jetty's threads never block on the log. Leader-only requests are forwarded with the sender's
 * credentials. {@code agent/docs/api.md} documents every route, and a test compares it with the table. Related
 * packages: {@code node}, {@code statemachine}, {@code command}, {@code auth}, {@code metrics}, {@code api},
 * {@code audit}, {@code config}, {@code tls}.
 */
package io.raftkv.http;
