package io.raftkv.config;

/** A host (empty for all interfaces) and a port. */
public record ListenAddress(String host, int port) {}
