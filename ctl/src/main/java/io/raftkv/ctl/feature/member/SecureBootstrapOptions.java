package io.raftkv.ctl.feature.member;

import java.util.List;

/** @param names that every certificate has besides those of its node */
record SecureBootstrapOptions(List<String> names) {
    SecureBootstrapOptions {
        names = List.copyOf(names);
    }
}
