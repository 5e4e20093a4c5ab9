/** Commands that manage individual nodes' snapshots and that verify, compare and repair a stopped node's files. */
package io.raftkv.ctl.feature.data;
