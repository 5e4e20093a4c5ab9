package io.raftkv.ctl.feature.doctor;

/** A nondestructive, idempotent change that resolves a finding. */
record AutomaticFix(String description, Runnable action) {}
