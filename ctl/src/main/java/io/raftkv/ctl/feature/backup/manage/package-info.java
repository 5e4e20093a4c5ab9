/** Creates and checks repositories, and lists, verifies, copies and prunes the backups in them. */
package io.raftkv.ctl.feature.backup.manage;
