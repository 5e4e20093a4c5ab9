package io.raftkv.ctl.service.credentials;

import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.tls.CertificateNames;
import java.net.InetAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Collects the distinct subject alternative names for a node's certificate, ignoring hosts that a certificate cannot
 * name.
 */
public final class SubjectAltNames {
    private final Set<String> names = new LinkedHashSet<>();

    public SubjectAltNames(String id) {
        add(id);
    }

    public SubjectAltNames add(String host) {
        Optional<InetAddress> address = CertificateNames.address(host);
        if (address.isPresent()) {
            address.filter(each -> !each.isAnyLocalAddress()).ifPresent(each -> names.add(each.getHostAddress()));
        } else if (CertificateNames.isDnsName(host)) {
            names.add(host.toLowerCase(Locale.ROOT));
        }
        return this;
    }

    public SubjectAltNames add(NodeEntry node) {
        return addHostOf(node.http());
    }

    /**
     * Adds an address's host.
     *
     * @param address a URL or {@code host:port}
     */
    SubjectAltNames addHostOf(String address) {
        return add(address.strip().replaceFirst("^\\w+://", "").replaceFirst("(:\\d+)?(/.*)?$", ""));
    }

    /** Returns the collected names, followed by the names that all nodes share. */
    public List<String> all() {
        List<String> common = List.of("localhost", "127.0.0.1", CertificateAuthority.MEMBER_NAME);
        Set<String> all = new LinkedHashSet<>(names);
        all.removeAll(common);
        all.addAll(common);
        return List.copyOf(all);
    }
}
