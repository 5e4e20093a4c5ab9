package io.raftkv.node.bootstrap;

import io.raftkv.raft.GroupConfiguration;

record LoggedConfiguration(long index, GroupConfiguration members) {}
