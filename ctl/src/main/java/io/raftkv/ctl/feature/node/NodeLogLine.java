package io.raftkv.ctl.feature.node;

import com.fasterxml.jackson.annotation.JsonProperty;

/** A log line and the ID of the node that wrote it. */
record NodeLogLine(String node, @JsonProperty("line") String text) {}
