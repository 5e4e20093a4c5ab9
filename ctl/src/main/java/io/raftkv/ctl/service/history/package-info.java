/**
 * What the nodes remember, and what follows from it. {@link io.raftkv.ctl.service.history.HistoryClient} asks them, and gives a {@link
 * io.raftkv.ctl.service.history.NodeHistory} for each. {@link io.raftkv.ctl.service.history.Baseline} knows what is usual, {@link
 * io.raftkv.ctl.service.history.ProblemStartTimes} since when a fault has lasted, and {@link io.raftkv.ctl.service.history.CapacityForecast} when a disk or a heap
 * will be full. {@code doctor}, {@code status}, {@code timeline}, {@code report} and {@code support bundle} stand on this.
 */
package io.raftkv.ctl.service.history;
