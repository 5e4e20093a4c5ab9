/**
 * What a node remembers of itself: its figures by the minute and by the hour, and its events.
 *
 * <p>{@link io.raftkv.history.HistoryRecorder} keeps it while the agent runs, from {@link io.raftkv.history.MetricsSampler} and {@link
 * io.raftkv.history.EventDetector}. {@link io.raftkv.history.HistoryFile} is its files, also those of a stopped node. Nothing depends on them:
 * they are never forced, and a node serves without them. The format is in {@code docs/formats/history.md}.
 */
package io.raftkv.history;
