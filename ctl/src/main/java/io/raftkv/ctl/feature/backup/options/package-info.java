/** Defines the options that the backup commands share with their schedules. */
package io.raftkv.ctl.feature.backup.options;
