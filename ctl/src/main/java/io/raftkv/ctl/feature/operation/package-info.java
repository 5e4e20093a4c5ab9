/**
 * Operations of several steps after they began: shown, resumed and rolled back; who holds the lease; who changed what.
 */
package io.raftkv.ctl.feature.operation;
