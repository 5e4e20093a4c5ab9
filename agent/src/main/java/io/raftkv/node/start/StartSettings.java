package io.raftkv.node.start;

/** The part of the configuration that the start rules use. */
record StartSettings(boolean raftEnabled, boolean bootstrap, boolean joinAddrSet) {}
