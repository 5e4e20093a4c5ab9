package io.raftkv.ctl.feature.doctor;

import static io.raftkv.ctl.base.remedy.ActionKind.COMMAND;
import static io.raftkv.ctl.base.remedy.ActionKind.ROLLING;

import io.raftkv.api.node.ConfigResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.RevisionsClient;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.config.EtcdSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Finds an incomplete setup of the etcd API. A cluster without any etcd port has no findings. */
final class EtcdCheck {
    private EtcdCheck() {}

    /** @param skipped receives the reason if the revision history's status cannot be read */
    static List<DoctorFinding> of(AgentClient client, List<NodeFacts> nodes, Consumer<String> skipped) {
        List<ConfigResponse> configs = nodes.stream()
                .filter(node -> node.status().isMember())
                .flatMap(node -> node.config().stream())
                .toList();
        if (!anyHas(configs, EtcdSettings.ADDR)) {
            return List.of();
        }
        List<DoctorFinding> findings = new ArrayList<>();
        for (ConfigResponse config : configs) {
            if (config.value(EtcdSettings.ADDR).isEmpty()) {
                findings.add(warning(
                        FindingCode.ETCD_PORT_MISSING,
                        config.nodeId(),
                        "only other members have an etcd port",
                        "etcd clients cannot use this node"));
            } else if (config.value(EtcdSettings.CLIENT_CA).isEmpty() && anyHas(configs, EtcdSettings.CLIENT_CA)) {
                findings.add(warning(
                        FindingCode.ETCD_CLIENT_CA_MISSING,
                        config.nodeId(),
                        "only other members have etcd.client_ca",
                        "this node neither requires client certificates nor identifies clients by them"));
            } else if (EtcdSettings.needsLargerRequests(config)) {
                findings.add(warning(
                        FindingCode.ETCD_REQUEST_SIZE,
                        config.nodeId(),
                        "limits.max_request_size is below " + EtcdSettings.REQUEST_SIZE.value(),
                        "kv import, kv undo and restore keys may be unable to write etcd's largest values"));
            }
        }
        try {
            if (!new RevisionsClient(client).status().enabled()) {
                findings.add(DoctorFinding.warning(
                        FindingCode.ETCD_WITHOUT_HISTORY,
                        null,
                        "the etcd port is open, but the revision history is disabled",
                        "etcd clients cannot read or write keys",
                        COMMAND.run("raftkvctl revisions enable")));
            }
        } catch (CtlException e) {
            skipped.accept("the revision history was not checked: " + e.getMessage());
        }
        return findings;
    }

    private static boolean anyHas(List<ConfigResponse> configs, String key) {
        return configs.stream().anyMatch(config -> config.value(key).isPresent());
    }

    private static DoctorFinding warning(FindingCode code, String node, String evidence, String meaning) {
        return DoctorFinding.warning(code, node, evidence, meaning, ROLLING.run("raftkvctl etcd enable"));
    }
}
