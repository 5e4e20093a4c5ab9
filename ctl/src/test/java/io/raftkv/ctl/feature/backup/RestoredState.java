package io.raftkv.ctl.feature.backup;

import java.util.Map;

/** The keys and values that a restore produced, and the last log entry that it applied. */
record RestoredState(long index, Map<String, String> contents) {}
