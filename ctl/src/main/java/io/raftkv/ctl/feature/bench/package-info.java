/**
 * Implements {@code raftkvctl bench}, which measures a running cluster's performance from the operator's machine.
 *
 * <p>{@link io.raftkv.ctl.feature.bench.Benchmark} runs one {@link io.raftkv.ctl.feature.bench.LoadGenerator} at a time
 * against the leader and then deletes its keys. {@link io.raftkv.ctl.feature.bench.BenchResult} holds the results and
 * serves as the baseline for later comparisons.
 */
package io.raftkv.ctl.feature.bench;
