package io.raftkv.node.bootstrap;

import io.raftkv.raft.GroupConfiguration;

/** A Raft configuration and the index of the log entry that contains it. */
record LoggedConfiguration(long index, GroupConfiguration members) {}
