/** Opens a backup in a temporary directory and serves its data from a temporary agent. */
package io.raftkv.ctl.service.backup;
