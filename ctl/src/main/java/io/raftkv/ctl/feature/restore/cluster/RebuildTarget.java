package io.raftkv.ctl.feature.restore.cluster;

import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.context.ClientTlsFiles;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.ClusterProvisioner;
import io.raftkv.ctl.cli.InitialAccess;
import io.raftkv.ctl.feature.restore.run.TokenPreserver;
import io.raftkv.ctl.service.credentials.NodeCertificateProvisioner;
import io.raftkv.ctl.service.diagnosis.FormerHost;
import io.raftkv.ctl.service.kit.RecoveryKit;
import io.raftkv.snapshot.SnapshotMember;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The cluster that {@code recover cluster} builds, compared with the lost cluster.
 *
 * @param previous the lost cluster's context, if this machine has it
 * @param nodes the new inventory, beginning with the bootstrap node
 * @param securing whether TLS and authentication are set up as for a new cluster, instead of from the kit
 */
record RebuildTarget(
        String name, Optional<Context> previous, Optional<RecoveryKit> kit, List<NodeEntry> nodes, boolean securing) {
    /**
     * Selects the nodes and the security mode. The result is unsecured only on explicit request.
     *
     * @param access {@code null} if {@code --access} was omitted
     */
    static RebuildTarget of(
            String name,
            Optional<Context> previous,
            Optional<RecoveryKit> kit,
            List<String> hosts,
            InitialAccess access,
            ClusterProvisioner provisioner) {
        boolean securedKit = kit.filter(RecoveryKit::requiresTokens).isPresent();
        if (kit.isPresent() && !securedKit && access == null) {
            throw CtlException.usage(
                    "the kit is from an unsecured cluster, which may have been secured since",
                    "add --access secured or --access unsecured");
        }
        boolean secured = access == null || access.isSecured();
        if (securedKit && !secured) {
            throw CtlException.usage(
                    "the kit is from a secured cluster",
                    "omit --access; after the recovery, you can run raftkvctl access disable");
        }
        boolean securing = secured && !securedKit;
        boolean https = securing
                || kit.filter(saved ->
                                Endpoint.parse(saved.nodes().get(0).http()).secure())
                        .isPresent();
        List<NodeEntry> known = previous.map(Context::nodes).orElse(List.of());
        List<NodeEntry> nodes = new ArrayList<>();
        for (NodeEntry given : hosts.isEmpty() ? known : provisioner.inventory(hosts, https)) {
            if (given.ssh().isEmpty()) {
                throw CtlException.usage(
                        "the context has no SSH host for " + given.id(), "list the hosts as arguments");
            }
            NodeEntry old = known.stream()
                    .filter(each -> KitNodeAdapter.host(each).equals(KitNodeAdapter.host(given)))
                    .findFirst()
                    .orElse(given);
            // Without the kit, a node gets the packaged configuration, with the default port and data directory.
            Endpoint http = Endpoint.parse(kit.isPresent() ? old.http() : KitNodeAdapter.host(old));
            nodes.add(new NodeEntry(
                    old.id(),
                    new Endpoint(https, http.host(), http.port()).toString(),
                    given.ssh(),
                    Optional.empty(),
                    kit.flatMap(saved -> old.dataDir()),
                    given.sudo()));
        }
        if (nodes.isEmpty()) {
            throw CtlException.usage("no hosts were given", "list the hosts as arguments");
        }
        return new RebuildTarget(name, previous, kit, nodes, securing);
    }

    boolean requiresTokens() {
        return securing || kit.filter(RecoveryKit::requiresTokens).isPresent();
    }

    private static List<String> urls(List<NodeEntry> entries) {
        return entries.stream()
                .map(node -> Endpoint.parse(node.http()).toString())
                .toList();
    }

    private boolean keepsUrls() {
        return previous.filter(old -> Set.copyOf(urls(old.nodes())).equals(Set.copyOf(urls(nodes))))
                .isPresent();
    }

    /**
     * Returns the new context. It has no token, and its endpoints begin with the nodes because a load balancer may be
     * lost too.
     *
     * @param caFile the certificate of the context's own CA
     */
    Context context(Optional<String> clusterId, Path caFile) {
        ClientTlsFiles tls =
                previous.filter(old -> kit.isPresent()).map(Context::tls).orElse(ClientTlsFiles.NONE);
        Set<String> endpoints = new LinkedHashSet<>(urls(nodes));
        previous.filter(old -> keepsUrls()).ifPresent(old -> endpoints.addAll(old.endpoints()));
        return new Context(
                name,
                previous.filter(Context::isProtected).isPresent(),
                clusterId,
                List.copyOf(endpoints),
                Optional.empty(),
                securing ? new ClientTlsFiles(Optional.of(caFile), tls.certificate(), tls.key()) : tls,
                nodes,
                previous.flatMap(Context::prometheus));
    }

    /** Describes the changes that applications need. */
    List<String> clientChanges(NodeCertificateProvisioner certificates) {
        List<String> changes = new ArrayList<>();
        if (!keepsUrls()) {
            changes.add("clients must use " + String.join(", ", urls(nodes)));
        }
        if (securing) {
            changes.add(
                    certificates.hasAuthority()
                            ? "clients must trust " + certificates.caFile()
                                    + ", the CA that was already on this machine"
                            : "clients must replace their CA file with " + certificates.caFile()
                                    + ", because the CA is new");
            changes.add(
                    "clients keep the tokens that are in the backup; JWTs must be signed again, unless the hosts still had the JWT secret");
        } else if (requiresTokens()) {
            changes.add("clients keep their CA file and the tokens that are in the backup");
        }
        if (requiresTokens()) {
            changes.add("a token that was created or rotated after the backup must be issued again");
        }
        return changes;
    }

    /** Describes the security mode and configuration for the plan. */
    List<String> notes() {
        return List.of(
                requiresTokens()
                        ? "the cluster requires tokens from its first start. The backup's tokens return, including any that were revoked later. Admin tokens are then revoked, unless you name them with --keep-admin"
                        : TokenPreserver.UNSECURED,
                kit.map(saved -> "the nodes get their configuration from the kit of " + saved.created())
                        .orElse("without a kit, the nodes get the default configuration"),
                "if a lost node still has its data, use raftkvctl recover quorum instead");
    }

    /** Returns the hosts in the previous context, the kit and the backup that the new cluster does not use. */
    List<FormerHost> formerHosts(List<SnapshotMember> backedUp) {
        List<NodeEntry> known = new ArrayList<>(previous.map(Context::nodes).orElse(List.of()));
        kit.ifPresent(saved -> saved.nodes().forEach(node -> known.add(node.entry())));
        backedUp.stream()
                .filter(member -> !member.http().isBlank())
                .forEach(member -> known.add(new NodeEntry(
                        member.id(), member.http(), Optional.empty(), Optional.empty(), Optional.empty(), true)));
        Set<String> seen = nodes.stream().map(KitNodeAdapter::host).collect(Collectors.toCollection(HashSet::new));
        Map<String, FormerHost> former = new LinkedHashMap<>();
        for (NodeEntry node : known) {
            if (seen.add(KitNodeAdapter.host(node))) {
                FormerHost host = FormerHost.of(node);
                former.putIfAbsent(host.name(), host);
            }
        }
        return List.copyOf(former.values());
    }

    /** Describes the risk that the lost cluster returns. The risk exists even if no former host is known. */
    static String splitBrainRisk(String context, List<FormerHost> former) {
        return "SPLIT BRAIN RISK: if the lost hosts"
                + (former.isEmpty() ? "" : " (" + FormerHost.names(former, ", ") + ")")
                + " return, they can form a second cluster that accepts the same tokens and grants the same locks."
                + " Keep them powered off"
                + (former.isEmpty()
                        ? ""
                        : ". If they return, doctor reports them; unless this is a rehearsal, fence them then: "
                                + FormerHost.fenceCommand(context, former));
    }
}
