/**
 * Records a node's history: per-minute and per-hour metrics, and events.
 *
 * <p>{@link io.raftkv.history.HistoryRecorder} records the history while the agent runs, using
 * {@link io.raftkv.history.MetricsSampler} and {@link io.raftkv.history.EventDetector}.
 * {@link io.raftkv.history.HistoryFile} accesses the file, even on a stopped node. The history is best effort: it is
 * never fsynced, and a node serves without it. See {@code docs/formats/history.md} for the format.
 */
package io.raftkv.history;
