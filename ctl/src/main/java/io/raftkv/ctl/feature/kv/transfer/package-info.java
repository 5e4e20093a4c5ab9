/**
 * Imports, exports, copies and moves many keys, using JSON, CSV, directory trees, and etcd and Consul exports.
 *
 * <p>An import validates its whole input first, then writes batches over a bounded number of connections. Duplicate
 * keys are written in input order. The writes are idempotent, so an interrupted import is safe to repeat. An export
 * reads one revision. A key becomes a file name only if it cannot escape the target directory.
 */
package io.raftkv.ctl.feature.kv.transfer;
