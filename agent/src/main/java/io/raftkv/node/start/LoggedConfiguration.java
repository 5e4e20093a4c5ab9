package io.raftkv.node.start;

import io.raftkv.raft.GroupConfiguration;

record LoggedConfiguration(long index, GroupConfiguration members) {}
