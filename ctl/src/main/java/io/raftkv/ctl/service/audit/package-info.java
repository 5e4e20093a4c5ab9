/** Writes this user's audit log, and reads it together with the nodes' audit logs. */
package io.raftkv.ctl.service.audit;
