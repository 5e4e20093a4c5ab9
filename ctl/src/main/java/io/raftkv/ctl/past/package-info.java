/**
 * What the nodes remember, and what follows from it. {@link io.raftkv.ctl.past.Recall} asks them, and gives a {@link
 * io.raftkv.ctl.past.NodePast} for each. {@link io.raftkv.ctl.past.Course} knows what is usual, {@link
 * io.raftkv.ctl.past.Onsets} since when a fault has lasted, and {@link io.raftkv.ctl.past.Forecast} when a disk or a heap
 * will be full. {@code doctor}, {@code status}, {@code timeline}, {@code report} and {@code support bundle} stand on this.
 */
package io.raftkv.ctl.past;
