/** Commands that show, resume and roll back multi-step operations, and manage the operation lease. */
package io.raftkv.ctl.feature.operation;
