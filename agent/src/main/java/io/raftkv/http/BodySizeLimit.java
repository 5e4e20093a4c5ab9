package io.raftkv.http;

/** @param reason completes "the most that" */
record BodySizeLimit(long bytes, String reason) {}
