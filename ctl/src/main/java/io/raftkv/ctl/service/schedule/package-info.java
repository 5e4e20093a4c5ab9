/** Generates and reads the systemd units and crontabs of backup schedules. */
package io.raftkv.ctl.service.schedule;
