/**
 * The notation of keys, patterns and TTLs in the arguments and output of all {@code kv} commands.
 */
package io.raftkv.ctl.feature.kv.syntax;
