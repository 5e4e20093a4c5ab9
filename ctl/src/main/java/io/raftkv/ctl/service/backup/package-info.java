/** Writes verified archives, and opens backups in temporary directories. */
package io.raftkv.ctl.service.backup;
