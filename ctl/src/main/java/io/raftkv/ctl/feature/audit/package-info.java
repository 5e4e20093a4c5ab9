/** The {@code audit} command, which lists the audit events of this machine and the nodes. */
package io.raftkv.ctl.feature.audit;
