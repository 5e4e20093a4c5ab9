package io.raftkv.ctl.feature.member;

import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.context.NodeEntry;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A host that {@code cluster apply} expects to be a member.
 *
 * @param entry the inventory entry that {@code cluster create} would give the host
 * @param id the node ID that the operator chose, or {@code null}
 * @param zone {@code null} to keep the member's zone
 */
record ListedHost(NodeEntry entry, String id, String zone, boolean spare) {
    String name() {
        return Endpoint.parse(entry.http()).host();
    }

    boolean hasNameIn(List<String> names) {
        return names.stream().anyMatch(name()::equalsIgnoreCase);
    }

    /** Returns whether one of the names or IP addresses denotes this host, according to this machine's resolver. */
    boolean isAnyOf(List<String> names) {
        return hasNameIn(names) || !Collections.disjoint(resolve(List.of(name())), resolve(names));
    }

    private static List<InetAddress> resolve(List<String> names) {
        List<InetAddress> addresses = new ArrayList<>();
        for (String name : names) {
            try {
                addresses.addAll(List.of(InetAddress.getAllByName(name)));
            } catch (UnknownHostException aliasOrLostHost) {
                // Such a name matches only itself.
            }
        }
        return addresses;
    }
}
