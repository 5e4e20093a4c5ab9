package io.raftkv.ctl.feature.kv.history;

import io.raftkv.command.Bytes;
import java.io.IOException;
import java.util.function.Predicate;

/** Compares a period's states. It must not change the cluster or print a result, because any page may fail to load. */
interface PeriodComparison<T> {
    /** @param recreated tests whether a key that the period deleted was written later */
    T apply(KeyPeriod period, Predicate<Bytes> recreated) throws IOException;
}
