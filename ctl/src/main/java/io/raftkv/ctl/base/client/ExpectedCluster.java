package io.raftkv.ctl.base.client;

/** The cluster that a context pins or has learned. */
public record ExpectedCluster(String context, String id) {}
