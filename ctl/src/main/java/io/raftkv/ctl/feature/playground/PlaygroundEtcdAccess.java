package io.raftkv.ctl.feature.playground;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.Role;
import io.raftkv.api.access.CreateTokenRequest;
import io.raftkv.api.access.Grant;
import io.raftkv.api.access.TokenSecretFormat;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.StagedSecretFile;
import io.raftkv.ctl.base.host.FreePortFinder;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.GlobalOptions;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.service.config.EtcdSettings;
import io.raftkv.ctl.service.credentials.TokenPropagationStatus;
import io.raftkv.ctl.service.revisions.RevisionHistoryEnabler;
import io.raftkv.tls.CertificateGenerator;
import io.raftkv.tls.IssuedCertificate;
import io.raftkv.tls.PemFiles;
import io.raftkv.util.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The settings that an etcd client needs to connect to a playground.
 *
 * @param caFile {@code null} without TLS
 * @param certificateFile the client's certificate and key, or {@code null} unless the playground generated them
 */
record PlaygroundEtcdAccess(List<String> endpoints, String caFile, String certificateFile) {
    private static final String CLIENT_NAME = "playground-etcd";
    private static final Duration VALIDITY = Duration.ofDays(3650);

    /** Configures the ports of a playground that has not started yet. With TLS, they require a client certificate. */
    static void prepare(Playground playground) throws IOException {
        Optional<String> clientCa = playground.hasTls() ? Optional.of(issueCertificate(playground)) : Optional.empty();
        for (PlaygroundNode node : playground.nodes()) {
            NodeDirectory files = playground.filesOf(node);
            String address = EtcdSettings.withPort(
                    node.httpAddress(), FreePortFinder.choose(1).get(0));
            List<ConfigEdit> edits =
                    new ArrayList<>(List.of(new ConfigEdit(EtcdSettings.ADDR, address), EtcdSettings.REQUEST_SIZE));
            if (clientCa.isPresent()) {
                Path file = Files.writeString(files.path().resolve(EtcdSettings.CLIENT_CA_FILE), clientCa.get());
                edits.add(new ConfigEdit(EtcdSettings.CLIENT_CA, file.toString()));
            }
            Path config = files.config();
            Files.writeString(config, ConfigEdit.apply(config.toString(), Files.readString(config), edits));
        }
    }

    /** Writes the client's certificate, and returns its CA as PEM text. The CA's key is discarded. */
    private static String issueCertificate(Playground playground) throws IOException {
        Instant now = Instant.now();
        CertificateGenerator generator = new CertificateGenerator(now, now.plus(VALIDITY));
        IssuedCertificate authority = generator.authority(CLIENT_NAME + " CA");
        try (StagedSecretFile file = StagedSecretFile.prepare(
                certificateOf(playground),
                generator.issueClient(authority, CLIENT_NAME).pem())) {
            file.commit();
        }
        return PemFiles.text(authority.certificate());
    }

    private static Path certificateOf(Playground playground) {
        return playground.filesOf(playground.nodes().get(0)).path().resolve("tls/etcd-client.pem");
    }

    /** Enables the revision history and creates the certificate's token. Both changes are idempotent. */
    static PlaygroundEtcdAccess enable(Playground playground, Invocation invocation) {
        Context context = invocation.contextStore().require(playground.name());
        // A token in the environment belongs to another cluster, so only the context's token is used.
        try (AgentClient client =
                AgentClient.of(context, context.tokenFile().map(GlobalOptions::readToken), invocation.timeout())) {
            List<String> endpoints = playground.nodes().stream()
                    .flatMap(node -> playground.filesOf(node).etcdUrl().stream())
                    .toList();
            if (endpoints.isEmpty()) {
                throw CtlException.refused(
                        "playground '" + playground.name() + "' is running, but was created without --etcd",
                        command("raftkvctl etcd enable --context %s", playground.name()));
            }
            RevisionHistoryEnabler.withDefaults(client).enable();
            Optional<Path> certificate = Optional.of(certificateOf(playground)).filter(Files::exists);
            if (certificate.isPresent()) {
                CreateTokenRequest token = new CreateTokenRequest(
                        CLIENT_NAME,
                        TokenSecretFormat.certificateHash(CLIENT_NAME),
                        List.of(Grant.of(Role.WRITE)),
                        null);
                TokenPropagationStatus.applyAndAwait(context, client, () -> client.createToken(token));
            }
            return new PlaygroundEtcdAccess(
                    endpoints,
                    context.tls().ca().map(Path::toString).orElse(null),
                    certificate.map(Path::toString).orElse(null));
        }
    }

    /** Adds shell commands that configure etcdctl. */
    void addTo(CommandReport report) {
        report.line()
                .line("The etcd API is enabled. To connect etcdctl:")
                .line("  export ETCDCTL_ENDPOINTS=", String.join(",", endpoints));
        if (caFile != null) {
            report.line("  export ETCDCTL_CACERT=", ShellCommand.quote(caFile));
        }
        if (certificateFile != null) {
            report.line("  export ETCDCTL_CERT=", ShellCommand.quote(certificateFile))
                    .line("  export ETCDCTL_KEY=", ShellCommand.quote(certificateFile));
        }
    }
}
