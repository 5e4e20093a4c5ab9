/**
 * Contains the command groups {@code restore} and {@code recover}. Each job has a subpackage: {@code run} restores a
 * backup, {@code keys} restores selected keys, {@code quorum} recovers from one member, and {@code cluster} recovers on
 * new hosts. They share {@code point}, which selects the backups, and {@code epoch}, which replaces the nodes' data.
 */
package io.raftkv.ctl.feature.restore;
