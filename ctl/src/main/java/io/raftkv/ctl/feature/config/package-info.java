/**
 * Which clusters this machine knows, and how their nodes are configured: what is in force on each, what a file says,
 * and what a restart would change.
 */
package io.raftkv.ctl.feature.config;
