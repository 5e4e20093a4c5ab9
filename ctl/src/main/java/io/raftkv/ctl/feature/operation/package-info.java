/**
 * Commands that show, resume and roll back multi-step operations, manage the operation lease, and read the audit logs.
 */
package io.raftkv.ctl.feature.operation;
