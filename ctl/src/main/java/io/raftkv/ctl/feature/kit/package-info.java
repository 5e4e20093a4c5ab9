/** Implements {@code raftkvctl kit}, which creates, shows and imports recovery kits. */
package io.raftkv.ctl.feature.kit;
