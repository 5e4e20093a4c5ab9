package io.raftkv.ctl.feature.node;

/** @param node whose it is */
record NodeLogLine(String node, String text) {}
