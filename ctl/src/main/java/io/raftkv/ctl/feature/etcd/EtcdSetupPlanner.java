package io.raftkv.ctl.feature.etcd;

import io.raftkv.api.node.ConfigResponse;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ContextDrift;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.host.FreePortFinder;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.config.EtcdSettings;
import io.raftkv.ctl.service.credentials.TlsDirectory;
import io.raftkv.ctl.service.rolling.RollingUpdatePlan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Selects each member's etcd settings. An omitted option keeps the cluster's current setting. */
final class EtcdSetupPlanner {
    static final int DEFAULT_PORT = 2379;

    private final Invocation invocation;
    private final Map<String, ConfigResponse> configs = new TreeMap<>();

    /** @throws CtlException if a member is down */
    EtcdSetupPlanner(Invocation invocation, ClusterStatus status) {
        this.invocation = invocation;
        for (String id : RollingUpdatePlan.selectNodes(invocation.output(), status, List.of())) {
            NodeStatus node = status.require(id);
            if (!node.isUp()) {
                throw CtlException.refused(id + " is down, so its etcd port cannot be configured", "raftkvctl doctor");
            }
            status.requireCurrentHost(id);
            configs.put(id, invocation.agentOf(status, node).config());
        }
    }

    List<EtcdNodeSetup> plan(Optional<Integer> port, Optional<String> requestedCa) throws IOException {
        boolean hasHostAccess = invocation.context().hasHostAccess();
        if (!hasHostAccess && requestedCa.isPresent()) {
            throw needsSsh(
                    "the client CA cannot be installed",
                    "set " + EtcdSettings.CLIENT_CA + " instead of passing --client-ca");
        }
        Optional<String> clientCa = hasHostAccess ? requestedCa.or(this::currentClientCa) : Optional.empty();
        List<EtcdNodeSetup> nodes = new ArrayList<>();
        for (String id : configs.keySet()) {
            nodes.add(new EtcdNodeSetup(() -> directory(id), configs.get(id), address(id, port), clientCa));
        }
        if (!hasHostAccess) {
            requireConfigured(nodes);
        }
        nodes.forEach(EtcdNodeSetup::requireApplicable);
        return nodes;
    }

    /** Checks that only the revision history is left to enable, which needs no access to the hosts. */
    private void requireConfigured(List<EtcdNodeSetup> nodes) {
        boolean anyRequiresCertificate = nodes.stream().anyMatch(EtcdNodeSetup::requiresCertificate);
        for (EtcdNodeSetup node : nodes) {
            List<String> missing = new ArrayList<>();
            node.edits().forEach(edit -> missing.add(edit.key() + "=" + edit.value()));
            if (anyRequiresCertificate && !node.requiresCertificate()) {
                missing.add(EtcdSettings.CLIENT_CA);
            }
            if (!missing.isEmpty()) {
                throw needsSsh(
                        "the settings of " + node.id() + " cannot be changed", "set " + String.join(" and ", missing));
            }
        }
    }

    private CtlException needsSsh(String problem, String manualStep) {
        return CtlException.refused(
                problem + " without SSH",
                manualStep + ", restart the nodes one at a time, and repeat this command. To use SSH: "
                        + ContextDrift.remedy(invocation.context().name())
                        + ". For containers, see \"Enable the etcd API\" in: raftkvctl runbook show containers");
    }

    private Optional<String> currentClientCa() {
        List<String> installed = configs.keySet().stream()
                .flatMap(id -> EtcdNodeSetup.installedClientCa(directory(id), configs.get(id)).stream())
                .distinct()
                .toList();
        if (installed.size() > 1 || installed.contains("")) {
            throw CtlException.refused(
                    "the members' client CA files differ or are missing", "raftkvctl etcd enable --client-ca FILE");
        }
        return installed.stream().findFirst();
    }

    /** A new port listens on the HTTP port's interface, so it does not expose the node to another network. */
    private String address(String id, Optional<Integer> port) throws IOException {
        boolean playground = invocation
                .context()
                .node(id)
                .filter(invocation.hosts()::isPlayground)
                .isPresent();
        if (playground && port.isPresent() && configs.size() > 1) {
            throw CtlException.usage("a playground's nodes cannot share one port", "omit --port to use free ports");
        }
        Optional<String> current = configs.get(id).value(EtcdSettings.ADDR);
        String base =
                current.or(() -> configs.get(id).value("server.http_addr")).orElseThrow();
        if (port.isPresent()) {
            return EtcdSettings.withPort(base, port.get());
        }
        if (current.isPresent()) {
            return base;
        }
        return EtcdSettings.withPort(base, playground ? FreePortFinder.choose(1).get(0) : clusterPort());
    }

    private int clusterPort() {
        return configs.values().stream()
                .flatMap(config -> config.value(EtcdSettings.ADDR).stream())
                .map(EtcdSettings::port)
                .findFirst()
                .orElse(DEFAULT_PORT);
    }

    private TlsDirectory directory(String id) {
        return invocation.tlsDirectory(id);
    }
}
