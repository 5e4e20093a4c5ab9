package io.raftkv.ctl.feature.member;

import java.util.List;

/**
 * The options for creating a secured cluster.
 *
 * @param names additional host names for every node's certificate
 */
record SecureBootstrapOptions(List<String> names) {
    SecureBootstrapOptions {
        names = List.copyOf(names);
    }
}
