package io.raftkv.http.endpoint;

/** @param index of the condition. @param revision of its key, 0 if that is absent */
record UnmetBatchCondition(int index, long revision) {}
