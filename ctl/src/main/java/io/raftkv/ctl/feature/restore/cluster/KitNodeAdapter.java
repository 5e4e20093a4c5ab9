package io.raftkv.ctl.feature.restore.cluster;

import io.raftkv.config.ConfigFile;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.service.config.ConfigTemplate;
import io.raftkv.ctl.service.config.EtcdSettings;
import io.raftkv.ctl.service.config.ListenAddresses;
import io.raftkv.ctl.service.credentials.SecurityMode;
import io.raftkv.ctl.service.kit.KitNode;
import io.raftkv.ctl.service.kit.RecoveryKit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Adapts a recovery kit's configurations to the new nodes. A host with a name from the kit gets that node's files. Any
 * other host gets the first node's files with its own ID and addresses.
 *
 * @param securing whether TLS and authentication are added to an unsecured configuration
 * @param alone whether the new cluster has only one node
 */
record KitNodeAdapter(RecoveryKit kit, boolean securing, boolean alone, List<String> tlsNames) {
    private static final int RAFT_PORT = 7000;

    private Optional<KitNode> sameHost(NodeEntry node) {
        return kit.nodes().stream()
                .filter(saved -> host(saved.entry()).equals(host(node)))
                .findFirst();
    }

    private KitNode source(NodeEntry node) {
        return sameHost(node).orElse(kit.nodes().get(0));
    }

    static String host(NodeEntry node) {
        return Endpoint.parse(node.http()).host().toLowerCase(Locale.ROOT);
    }

    /** @throws CtlException if the kit's configurations cannot form a cluster of these nodes */
    void requireUsable(List<NodeEntry> nodes) {
        for (NodeEntry node : nodes) {
            KitNode source = source(node);
            if (nodes.size() > 1
                    && kit.nodes().size() == 1
                    && source.settings().value("raft.enabled").equals(Optional.of("false"))) {
                throw CtlException.usage("the kit is from a standalone node", "specify one host");
            }
            boolean external = source.files().values().stream().anyMatch(KitFilesStep::hasPrivateKey);
            if (external && !securing && (sameHost(node).isEmpty() || !tlsNames.isEmpty())) {
                throw CtlException.refused(
                        "the kit's certificates are from an external CA, so they cannot be reissued for other names",
                        "use the original host names without --tls-name, or omit --kit to create a new CA");
            }
        }
    }

    ConfigTemplate template(NodeEntry node, String operation) {
        return new ConfigTemplate(KitFilesStep.templatePath(operation), raftPort(node), edits(node));
    }

    private int raftPort(NodeEntry node) {
        return source(node)
                .settings()
                .value("raft.raft_addr")
                .map(address -> address.substring(address.lastIndexOf(':') + 1))
                .filter(port -> port.matches("\\d{1,5}"))
                .map(Integer::valueOf)
                .orElse(RAFT_PORT);
    }

    private List<ConfigEdit> edits(NodeEntry node) {
        List<ConfigEdit> edits = new ArrayList<>(List.of(
                new ConfigEdit("raft.node_id", node.id()),
                new ConfigEdit("storage.data_dir", node.dataDirectory().toString())));
        boolean moved = sameHost(node).isEmpty();
        if (moved) {
            edits.add(new ConfigEdit(
                    "server.http_addr", ":" + Endpoint.parse(node.http()).port()));
            edits.add(new ConfigEdit("raft.raft_addr", ":" + raftPort(node)));
            edits.add(new ConfigEdit("raft.advertise_addr", host(node) + ":" + raftPort(node)));
            edits.addAll(EtcdSettings.forAnotherHost(source(node).settings(), ":"));
        }
        if (moved || securing) {
            edits.add(new ConfigEdit("server.advertise_http", null));
        }
        if (securing) {
            Stream.of(SecurityMode.ANONYMOUS, "tls.plain", "raft.tls.plain")
                    .forEach(key -> edits.add(new ConfigEdit(key, null)));
        } else { // Before version 2.0, an address without a host was reachable without authentication too.
            ConfigFile saved = source(node).settings();
            Set<String> except = new HashSet<>(moved ? Set.of() : saved.notKnown());
            except.addAll(alone ? Set.of("raft.raft_addr") : Set.of());
            edits.addAll(ListenAddresses.keepReachable(saved::value, edits, except));
        }
        return edits;
    }

    KitAssignment assignment(NodeEntry node) {
        KitNode source = source(node);
        List<String> overridden = new ArrayList<>(List.of("raft.bootstrap", "raft.join_addr"));
        edits(node).forEach(edit -> overridden.add(edit.key()));
        List<String> names = new ArrayList<>();
        if (securing) {
            overridden.addAll(List.of("tls.", "raft.tls.", "auth.enabled"));
        } else if (!source.certificateNames().isEmpty()) {
            names.addAll(source.certificateNames());
            if (sameHost(node).isEmpty()) { // keep only shared names, such as a load balancer's
                kit.nodes().forEach(other -> names.retainAll(other.certificateNames()));
                names.add(node.id());
            }
            names.addAll(tlsNames);
        }
        return new KitAssignment(
                node.id(), source.id(), List.copyOf(source.files().keySet()), names, overridden);
    }
}
