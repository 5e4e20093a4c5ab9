package io.raftkv.command;

/** Requires a comparison to hold for every key in a range. A range without keys is compared like one absent key. */
public record RangeCondition(KeyRange range, KeyComparison comparison) {}
