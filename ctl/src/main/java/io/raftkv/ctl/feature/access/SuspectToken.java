package io.raftkv.ctl.feature.access;

import io.raftkv.api.access.StoredToken;

/** A token with a secret that the departing person may know. */
record SuspectToken(StoredToken token, TokenAction action, String reason) {}
