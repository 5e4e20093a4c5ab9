package io.raftkv.ctl.feature.doctor;

/** A change that takes nothing from anybody, and can be repeated. */
record AutomaticFix(String words, Runnable action) {}
