package io.raftkv.ctl.feature.playground;

import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.NodeArgument;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.service.credentials.DesiredTlsSettings;
import io.raftkv.ctl.service.credentials.JwtSecretProvisioner;
import io.raftkv.ctl.service.credentials.NodeCertificateProvisioner;
import io.raftkv.ctl.service.credentials.SecurityMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Sets up TLS and authentication for {@code playground start --access secured}. It does in the node directories what
 * {@code cluster create} does on hosts.
 */
record SecuredPlaygroundSetup(Invocation invocation, Playground playground) {
    /** Writes the certificates, secret and security settings. Must be called before any node has started. */
    void prepare() throws IOException {
        NodeCertificateProvisioner certificates = certificates();
        certificates.ensureAuthority();
        List<NodeEntry> entries = new ArrayList<>();
        for (PlaygroundNode node : playground.nodes()) {
            NodeDirectory files = playground.filesOf(node);
            NodeEntry entry = NodeEntry.local(node.id(), node.secureUrl(), files.data());
            entries.add(entry);
            certificates.issue(entry, List.of());
            List<ConfigEdit> edits = new ArrayList<>(SecurityMode.UNSECURED.editsTo(
                    SecurityMode.SECURED,
                    new DesiredTlsSettings(
                            certificates.nodeFile(entry),
                            certificates.caFile(entry),
                            NodeCertificateProvisioner.PEER_NAME)));
            if (playground.nodes().size() > 1) {
                edits.add(new ConfigEdit("raft.join_addr", joinAddresses(node)));
            }
            Path config = files.config();
            Files.writeString(config, ConfigEdit.apply(config.toString(), Files.readString(config), edits));
        }
        JwtSecretProvisioner.distributionStep(invocation.hosts(), entries).execute(ProgressListener.NONE);
    }

    private String joinAddresses(PlaygroundNode node) {
        return playground.nodes().stream()
                .filter(other -> !other.equals(node))
                .map(PlaygroundNode::secureUrl)
                .collect(Collectors.joining(","));
    }

    /**
     * Stores the CA and an administrator token in the context. The playground must be serving and its context must
     * exist.
     */
    void logIn() throws IOException {
        Context context = invocation.contextStore().require(playground.name());
        NodeEntry node = NodeArgument.entry(context, playground.nodes().get(0).id());
        invocation.withContext(context).login().viaHost(node);
    }

    /** Returns the CA certificate that the playground's context trusts. */
    Path caFile() {
        return certificates().caFile();
    }

    private NodeCertificateProvisioner certificates() {
        return invocation.certificates(playground.name());
    }
}
