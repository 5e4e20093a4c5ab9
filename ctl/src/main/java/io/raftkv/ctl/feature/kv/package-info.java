/**
 * The {@code kv} command group, with the commands that get, put, edit, delete and list keys. Subpackages have the
 * commands for bulk transfer, history and watches.
 */
package io.raftkv.ctl.feature.kv;
