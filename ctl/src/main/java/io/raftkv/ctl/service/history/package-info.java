/**
 * What the nodes remember, and what follows from it. {@link io.raftkv.ctl.service.history.Recall} asks them, and gives a {@link
 * io.raftkv.ctl.service.history.NodePast} for each. {@link io.raftkv.ctl.service.history.Course} knows what is usual, {@link
 * io.raftkv.ctl.service.history.Onsets} since when a fault has lasted, and {@link io.raftkv.ctl.service.history.Forecast} when a disk or a heap
 * will be full. {@code doctor}, {@code status}, {@code timeline}, {@code report} and {@code support bundle} stand on this.
 */
package io.raftkv.ctl.service.history;
