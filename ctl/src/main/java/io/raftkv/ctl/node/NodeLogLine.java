package io.raftkv.ctl.node;

/** @param node whose it is */
record NodeLogLine(String node, String text) {}
