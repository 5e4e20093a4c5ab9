package io.raftkv.ctl.feature.etcd;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.node.ConfigResponse;
import io.raftkv.api.node.ReportedSetting;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.service.config.EtcdSettings;
import io.raftkv.ctl.service.credentials.CertificateAuthority;
import io.raftkv.ctl.service.credentials.TlsDirectory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Compares a running node with the settings that {@code etcd enable} selected for it.
 *
 * @param directory fails if the node is not in the inventory
 * @param address the etcd port's listen address
 * @param clientCa the PEM text of the client CAs, or empty to keep the node's setting
 */
record EtcdNodeSetup(
        Supplier<TlsDirectory> directory, ConfigResponse config, String address, Optional<String> clientCa) {
    private static final Set<String> OVERRIDING_SOURCES = Set.of("environment", "flag");

    String id() {
        return config.nodeId();
    }

    /** Returns the settings that the node lacks. */
    List<ConfigEdit> edits() {
        List<ConfigEdit> edits = new ArrayList<>(List.of(new ConfigEdit(EtcdSettings.ADDR, address)));
        // An operator's own file is never overwritten, because other software may use it.
        if (needsClientCa()) {
            edits.add(new ConfigEdit(EtcdSettings.CLIENT_CA, caFile().path()));
        }
        if (EtcdSettings.needsLargerRequests(config)) {
            edits.add(EtcdSettings.REQUEST_SIZE);
        }
        edits.removeIf(edit -> config.value(edit.key()).equals(Optional.of(edit.value())));
        return edits;
    }

    /** @throws CtlException if the node would reject or ignore the settings */
    void requireApplicable() {
        if (clientCa.isPresent() && !(has("tls.enabled", "true") && has("tls.plain", "refused"))) {
            throw CtlException.refused(
                    "client certificates need TLS, but " + id() + " accepts plaintext",
                    "secure the cluster first: raftkvctl access enable");
        }
        List<String> edited = edits().stream().map(ConfigEdit::key).toList();
        for (ReportedSetting setting : config.settings()) {
            if (edited.contains(setting.key()) && OVERRIDING_SOURCES.contains(setting.source())) {
                throw CtlException.refused(
                        id() + ": " + setting.key() + " is set by " + setting.origin()
                                + ", which overrides the configuration file",
                        command("remove that setting, then: raftkvctl node restart %s", id()));
            }
        }
    }

    boolean requiresAuthentication() {
        return has("auth.enabled", "true");
    }

    boolean requiresCertificate() {
        return clientCa.isPresent() || config.value(EtcdSettings.CLIENT_CA).isPresent();
    }

    boolean needsClientCa() {
        return clientCa.isPresent()
                && !installedClientCa(directory.get(), config).equals(clientCa);
    }

    void installClientCa() {
        directory.get().writePublic(caFile(), clientCa.orElseThrow());
    }

    RemoteFile caFile() {
        return directory.get().file(EtcdSettings.CLIENT_CA_FILE);
    }

    /** Returns the PEM text of the CAs in a node's {@code etcd.client_ca} file. */
    static Optional<String> installedClientCa(TlsDirectory directory, ConfigResponse config) {
        return config.value(EtcdSettings.CLIENT_CA)
                .map(directory::file)
                .map(directory::certificates)
                .map(CertificateAuthority::text);
    }

    private boolean has(String key, String value) {
        return config.value(key).equals(Optional.of(value));
    }
}
