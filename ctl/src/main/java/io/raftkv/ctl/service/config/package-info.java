/** Reads, compares and edits node configurations. */
package io.raftkv.ctl.service.config;
