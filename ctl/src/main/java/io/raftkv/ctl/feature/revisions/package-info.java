/** The {@code revisions} commands, which enable and describe the revision history. */
package io.raftkv.ctl.feature.revisions;
