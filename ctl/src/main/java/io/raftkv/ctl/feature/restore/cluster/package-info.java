/** Recovers a cluster on new hosts from a backup and a recovery kit, and fences its former hosts. */
package io.raftkv.ctl.feature.restore.cluster;
