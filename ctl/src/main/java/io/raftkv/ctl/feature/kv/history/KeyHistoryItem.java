package io.raftkv.ctl.feature.kv.history;

/** An element of a key's history: a change, or a gap in which changes are unknown. */
sealed interface KeyHistoryItem permits KeyEvent, KeyHistoryGap {}
