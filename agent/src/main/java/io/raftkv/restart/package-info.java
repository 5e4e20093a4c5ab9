/**
 * Coordinates a node's restart so that the cluster keeps quorum. The OS packages use it, because automation or a
 * nightly update may upgrade all hosts at the same time.
 */
package io.raftkv.restart;
