/** The {@code context} commands, which add, select, list and remove contexts. */
package io.raftkv.ctl.feature.context;
