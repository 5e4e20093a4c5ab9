/** Rolling updates: drains, changes and restarts one node at a time while preserving quorum. */
package io.raftkv.ctl.service.rolling;
