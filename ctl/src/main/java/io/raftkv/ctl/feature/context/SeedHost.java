package io.raftkv.ctl.feature.context;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.access.WhoAmIResponse;
import io.raftkv.api.node.ConfigResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.context.ClientTlsFiles;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.context.SshDestination;
import io.raftkv.ctl.base.host.DataIdentity;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.GlobalOptions;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.NodeArgument;
import io.raftkv.ctl.cli.OptionValueParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The host from which a new context is discovered. Its CA and a short-lived token are obtained over SSH. */
final class SeedHost {
    private static final Duration TOKEN_TTL = Duration.ofMinutes(10);

    private final Invocation invocation;
    private final NodeEntry login;
    private final HostService service;
    private final ConfigResponse settings;

    SeedHost(Invocation invocation, String destination) {
        this.invocation = invocation;
        this.login = OptionValueParser.parse(() -> new NodeEntry(
                destination,
                SshDestination.parse(destination).urlHost(),
                Optional.of(destination),
                Optional.empty(),
                Optional.empty(),
                true));
        this.service = invocation.hosts().service(login);
        RemoteFile configuration = file("config.yaml");
        this.settings = configuration
                .bytesIfExists()
                .flatMap(exists -> service.software().settings(configuration.path()))
                .orElseThrow(() -> CtlException.refused(
                        destination + ": no agent reports its settings from " + configuration.path(),
                        "specify a member's host, or add the nodes yourself: raftkvctl runbook show hosts"));
    }

    private RemoteFile file(String path) {
        return new RemoteFile(
                invocation.hosts().host(login),
                service.configDirectory().resolve(path).toString());
    }

    private boolean isEnabled(String section) {
        return settings.value(section + ".enabled").equals(Optional.of("true"));
    }

    /** Returns whether the host is configured as a member and has a member's data, unlike a new or wiped host. */
    boolean hasMember() {
        Path data = context("seed").nodes().get(0).dataDirectory();
        return isEnabled("raft")
                && !DataIdentity.read(invocation.hosts().host(login), data)
                        .fields()
                        .isMissingNode();
    }

    /** Returns a context that contains only this host's node. */
    Context context(String name) {
        NodeEntry node = new NodeEntry(
                settings.nodeId(),
                url(),
                login.ssh(),
                Optional.empty(),
                settings.value("storage.data_dir").map(Path::of).filter(Path::isAbsolute),
                true);
        return OptionValueParser.parse(() -> Context.of(name, List.of(node.http())))
                .withNodes(List.of(node))
                .withTls(invocation.globalOptions().explicitTls().absolute());
    }

    private String url() {
        Endpoint address = Endpoint.parse(invocation.globalOptions().explicitEndpoints().stream()
                .findFirst()
                .or(() -> settings.value("server.advertise_http").filter(url -> !url.isBlank()))
                .orElseGet(() -> login.http()
                        + settings.value("server.http_addr").orElse("").replaceFirst(".*:", ":")));
        return new Endpoint(isEnabled("tls"), address.host(), address.port()).toString();
    }

    /** Reads the cluster's inventory without storing anything in the cluster or the context file. */
    ClusterInventory inventory(Context context) throws IOException {
        Path ca = Files.createTempFile("raftkvctl", ".pem");
        try {
            ClientTlsFiles tls = context.tls();
            Optional<String> trusted = settings.value("tls.ca").filter(path -> isEnabled("tls"));
            if (trusted.isPresent()) {
                Files.write(ca, file(trusted.get()).bytes());
                tls = tls.or(new ClientTlsFiles(Optional.of(ca), Optional.empty(), Optional.empty()));
            }
            try (AgentClient client =
                    AgentClient.of(context.withTls(tls), explicitToken().or(this::signToken), invocation.timeout())) {
                return ClusterInventory.fetch(invocation, client, context);
            }
        } finally {
            Files.deleteIfExists(ca);
        }
    }

    private Optional<String> explicitToken() {
        return invocation.globalOptions().explicitTokenFile().map(GlobalOptions::readToken);
    }

    private Optional<String> signToken() {
        return isEnabled("auth")
                ? Optional.of(service.software().signToken("context-sync", TOKEN_TTL))
                : Optional.empty();
    }

    /** Describes the effects of {@link #logIn}. */
    List<String> loginSteps() {
        return isEnabled("auth")
                ? List.of(
                        explicitToken().isPresent()
                                ? "store your token"
                                : "obtain a personal admin token from " + login.id())
                : List.of();
    }

    /** Adds the CA and a token to the saved context, if the cluster requires them. */
    void logIn(Context saved) throws IOException {
        NodeEntry node = NodeArgument.entry(saved, settings.nodeId());
        Invocation selected = invocation.withContext(saved.name());
        try {
            selected.contextTls().enableTls(node);
            if (isEnabled("auth")) {
                Optional<String> token = explicitToken();
                WhoAmIResponse identity = token.isPresent()
                        ? selected.login().withToken(token.get())
                        : selected.login().viaHost(node);
                invocation.success("logged in as " + identity.name());
            }
        } catch (CtlException e) {
            throw new CtlException(
                    e.exitCode(),
                    "context " + saved.name() + " was saved, but the login failed: " + e.getMessage(),
                    command("raftkvctl login --context %s --host %s", saved.name(), node.id()),
                    e);
        }
    }
}
