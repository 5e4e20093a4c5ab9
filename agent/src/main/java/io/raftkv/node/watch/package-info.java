/**
 * Streams key changes to clients and serves requests that wait for a change.
 *
 * <p>The apply thread copies each change into the {@link io.raftkv.node.watch.WatchBuffer}. Everything else runs on the
 * single thread of {@link io.raftkv.node.watch.WatchHub}, which sleeps while there are no watchers. A watcher has a key
 * range, a position in the buffer and at most one in-flight write, so a slow watcher needs no queue. This package is
 * independent of HTTP and JSON, and accesses the node only through {@link io.raftkv.node.watch.WatchBackend}.
 */
package io.raftkv.node.watch;
