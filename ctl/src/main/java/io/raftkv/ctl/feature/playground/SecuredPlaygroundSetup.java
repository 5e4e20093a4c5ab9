package io.raftkv.ctl.feature.playground;

import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.NodeArgument;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.service.credentials.ClusterCertificates;
import io.raftkv.ctl.service.credentials.JwtSecret;
import io.raftkv.ctl.service.credentials.NodeTlsSettings;
import io.raftkv.ctl.service.credentials.SecurityMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** {@code playground start --access closed}: what {@code cluster create} does on hosts, in the directories of the nodes. */
record SecuredPlaygroundSetup(Invocation invocation, Playground playground) {
    /** Before any node has run. */
    void prepare() throws IOException {
        ClusterCertificates certificates = certificates();
        certificates.ensureAuthority();
        List<NodeEntry> entries = new ArrayList<>();
        for (PlaygroundNode node : playground.nodes()) {
            NodeDirectory files = playground.filesOf(node);
            NodeEntry entry = NodeEntry.local(node.id(), node.secureUrl(), files.data());
            entries.add(entry);
            certificates.issue(entry, List.of());
            List<ConfigEdit> edits = new ArrayList<>(SecurityMode.UNSECURED.editsTo(
                    SecurityMode.SECURED,
                    new NodeTlsSettings(
                            certificates.nodeFile(entry), certificates.caFile(entry), ClusterCertificates.PEER_NAME)));
            if (playground.nodes().size() > 1) {
                edits.add(new ConfigEdit("raft.join_addr", joinAddresses(node)));
            }
            Path config = files.config();
            Files.writeString(config, ConfigEdit.apply(config.toString(), Files.readString(config), edits));
        }
        JwtSecret.distributionStep(invocation.hosts(), entries).execute(ProgressListener.NONE);
    }

    private String joinAddresses(PlaygroundNode node) {
        return playground.nodes().stream()
                .filter(other -> !other.equals(node))
                .map(PlaygroundNode::secureUrl)
                .collect(Collectors.joining(","));
    }

    /** Once it serves, and has its context: that gets the CA and an administrator's token. */
    void logIn() throws IOException {
        invocation.useContext(invocation.contextStore().require(playground.name()));
        invocation
                .login()
                .viaHost(NodeArgument.entry(
                        invocation.context(), playground.nodes().get(0).id()));
    }

    /** What its context trusts. */
    Path caFile() {
        return certificates().caFile();
    }

    private ClusterCertificates certificates() {
        return invocation.certificates(playground.name());
    }
}
