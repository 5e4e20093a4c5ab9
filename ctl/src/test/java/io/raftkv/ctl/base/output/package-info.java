/** Tests for human-readable and machine-readable output. */
package io.raftkv.ctl.base.output;
