/** Restores selected keys without stopping a node. {@code PointInTimeView} opens a backup in a temporary agent, and {@code KeyRestoreDiff} finds the keys to write to the live cluster. */
package io.raftkv.ctl.feature.restore.keys;
