/**
 * A restart that waits until the cluster can do without the node. The packages use it, because a tool or a nightly update
 * installs them on all machines in the same minute.
 */
package io.raftkv.restart;
