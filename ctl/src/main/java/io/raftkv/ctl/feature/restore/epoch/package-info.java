/** Stops the nodes, replaces their data and starts them in a new epoch, for every kind of restore and recovery. {@link io.raftkv.datadir.MovableDataDirectory} provides the reversible moves, which set the old data aside without deleting it. */
package io.raftkv.ctl.feature.restore.epoch;
