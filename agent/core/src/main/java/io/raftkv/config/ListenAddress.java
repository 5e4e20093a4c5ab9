package io.raftkv.config;

/** A host and port to listen on. An empty host means all interfaces. */
public record ListenAddress(String host, int port) {}
