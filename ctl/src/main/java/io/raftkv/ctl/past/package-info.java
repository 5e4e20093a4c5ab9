/**
 * What the nodes remember, and what follows from it. {@link io.raftkv.ctl.past.Recall} asks them, and gives a {@link
 * io.raftkv.ctl.past.NodePast} for each. {@code doctor}, {@code status}, {@code timeline} and {@code report} stand on this.
 */
package io.raftkv.ctl.past;
