/** Tests of audit log files: rotation, torn lines and concurrent writers. */
package io.raftkv.audit;
