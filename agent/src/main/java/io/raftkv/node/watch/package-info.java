/**
 * Clients that follow changes of keys, or wait for one.
 *
 * <p>The apply thread copies each change into the {@link io.raftkv.node.watch.WatchBuffer}. All else happens on the one
 * thread of {@link io.raftkv.node.watch.WatchHub}, which sleeps while nobody watches. A watcher is a range of keys, a
 * position in the history and at most one write under way, so one that is slow needs no queue. This package knows neither
 * HTTP nor JSON, and of its node only {@link io.raftkv.node.watch.WatchBackend}.
 */
package io.raftkv.node.watch;
