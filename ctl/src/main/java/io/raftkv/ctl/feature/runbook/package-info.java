/** Displays the pages of {@code runbooks/} in a terminal. The build packages them in the jar. */
package io.raftkv.ctl.feature.runbook;
