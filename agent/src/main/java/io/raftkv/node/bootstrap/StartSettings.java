package io.raftkv.node.bootstrap;

/** The part of the configuration that the start rules use. */
record StartSettings(boolean raftEnabled, boolean bootstrap, boolean joinAddrSet) {}
