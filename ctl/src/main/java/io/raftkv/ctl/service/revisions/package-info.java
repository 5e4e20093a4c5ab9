/** Enabling the revision history, for every command that needs it. */
package io.raftkv.ctl.service.revisions;
