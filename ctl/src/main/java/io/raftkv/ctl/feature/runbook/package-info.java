/** The pages of {@code runbooks/}, for a terminal. The build puts them into the jar. */
package io.raftkv.ctl.feature.runbook;
