/** Selects the backups and the point in time that a restore or recovery uses. */
package io.raftkv.ctl.feature.restore.point;
