package io.raftkv.ctl.feature.node;

/** A log line and the ID of the node that wrote it. */
record NodeLogLine(String node, String text) {}
