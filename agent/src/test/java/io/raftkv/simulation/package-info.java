/**
 * Simulates whole clusters without threads, networks, clocks or files. It runs the real WAL, snapshots, start rules,
 * proposer, state machine, membership records, fencing and serving gate, on disks that lose power inside any operation.
 *
 * <p>Consensus is <em>not</em> simulated: {@link io.raftkv.simulation.IdealGroup} replaces the engine. It elects and
 * replicates as the Raft paper describes, in single steps, and trusts the disks. The linearizability tests check the real
 * engine. {@link io.raftkv.simulation.FileKeySpace} replaces RocksDB, which cannot run on a simulated disk.
 *
 * <p>{@link io.raftkv.simulation.HelloNetwork} and {@link io.raftkv.simulation.Faults} mislead the nodes about their
 * membership, and {@link io.raftkv.simulation.FencingOracle} compares their reactions with what really happened.
 *
 * <p>One thread and one {@code Random} make every run reproducible from its seed.
 */
package io.raftkv.simulation;
