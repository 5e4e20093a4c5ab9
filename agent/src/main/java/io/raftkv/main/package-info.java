/**
 * The one place that wires everything together, and the command line of {@code raftkv-agent}. {@code Rehearsal}
 * prepares a fast start, together with the script {@code src/main/packaging/class-archive}. The start itself
 * takes {@code LibraryShortcuts}.
 */
package io.raftkv.main;
