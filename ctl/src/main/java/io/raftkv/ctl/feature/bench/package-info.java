/**
 * {@code raftkvctl bench}: how fast a living cluster answers, from where the operator sits.
 *
 * <p>{@link io.raftkv.ctl.feature.bench.Benchmark} puts one {@link io.raftkv.ctl.feature.bench.LoadGenerator} after the other on the leader and
 * deletes its keys again. {@link io.raftkv.ctl.feature.bench.BenchResult} is what it found, and what a later one is compared
 * with.
 */
package io.raftkv.ctl.feature.bench;
