/** A node's recorded metrics and events, as returned by {@code GET /admin/history}. */
package io.raftkv.api.history;
