/** Requests and responses for key listings, batches, sessions and watches. Single values are sent as raw bytes. */
package io.raftkv.api.kv;
