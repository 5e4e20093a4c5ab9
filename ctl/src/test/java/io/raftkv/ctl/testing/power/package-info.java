/**
 * Cuts the power at every step of {@code raftkvctl}'s writes. The production code runs unchanged in a process whose
 * default file system records each change, and the recording is replayed on a {@link io.raftkv.disk.SimulatedDisk}.
 */
package io.raftkv.ctl.testing.power;
