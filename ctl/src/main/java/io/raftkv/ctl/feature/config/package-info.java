/**
 * Manages the nodes' configuration, including comparing active settings with files and showing what a restart would
 * change.
 */
package io.raftkv.ctl.feature.config;
