package io.raftkv.ctl.feature.member;

import io.raftkv.config.ConfigFile;
import io.raftkv.config.EffectiveSetting;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.host.RemoteFilePermissions;
import io.raftkv.ctl.base.host.ShellScript;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.service.config.EtcdSettings;
import io.raftkv.ctl.service.credentials.JoiningNodeCertificateIssuer;
import io.raftkv.ctl.service.credentials.TlsDirectory;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Configures a joining node on the local host or over SSH. */
final class HostNodeProvisioner implements NodeProvisioner {
    /** The configuration file that the packaged service reads. */
    private static final String CONFIGURATION = "/etc/raftkv/config.yaml";

    private static final String SECRETS = "/etc/raftkv/raftkv.env";
    private static final String PACKAGED = "/usr/lib/raftkv-agent/etc/config.yaml";
    /** See {@code agent/docs/data-directory.md}. */
    static final String JOINING = "joining";

    private static final Pattern HEADER = Pattern.compile("\\A# Written for \\S+ by raftkvctl, operation \\S+\n");

    private final Invocation invocation;
    private final NodeEntry entry;
    private final String instance;
    private final AgentInstallSpec installation;
    private final Host host;
    private final RemoteFile configuration;
    private final RemoteFile joining;
    /** The header line of the files that this operation writes. */
    private final String mark;

    HostNodeProvisioner(Invocation invocation, String operation, JoiningNode joiningNode) {
        this.invocation = invocation;
        this.entry = joiningNode.entry();
        this.instance = joiningNode.instance();
        this.installation = joiningNode.outfit();
        this.host = invocation.hosts().host(entry);
        this.configuration = new RemoteFile(host, CONFIGURATION);
        this.joining =
                new RemoteFile(host, entry.dataDirectory().resolve(JOINING).toString());
        this.mark = "# Written for " + entry.id() + " by raftkvctl, operation " + operation;
    }

    @Override
    public boolean isConfigured() {
        return configuration
                .bytesIfExists()
                .filter(saved -> new String(saved, StandardCharsets.UTF_8).startsWith(mark + "\n"))
                .isPresent();
    }

    @Override
    public void configure() {
        run(ShellScript.load("config-back-up.sh"), "save the previous configuration");
        String text;
        if (installation.source() == null && installation.file() != null) {
            text = new RemoteFile(host, installation.file()).text();
        } else if (installation.source() == null) {
            RemoteFile packaged = new RemoteFile(host, PACKAGED);
            text = packaged.decode(packaged.bytesIfExists().orElse(new byte[0]));
        } else {
            Host source = invocation.hosts().host(invocation.node(installation.source()));
            text = new RemoteFile(source, installation.file()).text();
            RemoteFile secrets = new RemoteFile(source, SECRETS);
            secrets.bytesIfExists()
                    .map(secrets::decode)
                    .ifPresent(saved -> new RemoteFile(host, SECRETS)
                            .write(withHeader(NodeVariables.removeFrom(saved)), RemoteFilePermissions.CONFIG_FILE));
        }
        text = withHeader(ConfigEdit.apply(entry.id() + ": " + CONFIGURATION, text, installation.edits()));
        if (installation.source() != null) {
            ConfigFile settings = ConfigFile.read(CONFIGURATION, text.getBytes(StandardCharsets.UTF_8));
            JoiningNodeCertificateIssuer.of(
                            invocation.certificates(), invocation.node(installation.source()), settings, entry)
                    .ifPresent(certificate -> certificate.install(settings, mark));
            settings.value(EtcdSettings.CLIENT_CA).ifPresent(this::copyEtcdClientCa);
        }
        List<String> problems = configuration.validate(
                text,
                RemoteFilePermissions.CONFIG_FILE,
                invocation.hosts().service(entry).software());
        if (!problems.isEmpty()) {
            throw CtlException.refused(
                    entry.id() + " would not start with "
                            + (installation.source() == null
                                    ? "this configuration"
                                    : "the configuration of " + installation.source())
                            + ": "
                            + problems.get(0),
                    "fix the problem on " + entry.id()
                            + ", then resume; if the agent cannot read a file: chgrp raftkv FILE && chmod g+r FILE");
        }
        configuration.write(text, RemoteFilePermissions.CONFIG_FILE);
    }

    /** Copies the file that {@code etcd enable} installed. Validation reports a missing file in any other location. */
    private void copyEtcdClientCa(String path) {
        TlsDirectory target = new TlsDirectory(invocation.hosts(), entry);
        RemoteFile file = target.file(EtcdSettings.CLIENT_CA_FILE);
        if (file.path().equals(path)) {
            TlsDirectory source = invocation.tlsDirectory(installation.source());
            target.writePublic(file, source.file(path).text());
        }
    }

    /** Prepends the header, replacing any header that an earlier operation left in the source file. */
    private String withHeader(String text) {
        return mark + "\n" + HEADER.matcher(text).replaceFirst("");
    }

    @Override
    public void rollBackConfiguration() {
        String script = ShellScript.load("config-roll-back.sh");
        run(script, "roll back the configuration");
        String certificate =
                new TlsDirectory(invocation.hosts(), entry).nodeFile().path();
        host.require(host.privileged("sh", "-c", script, "roll back the certificate", mark, certificate));
    }

    /** @param description a description of the script, for messages */
    private void run(String script, String description) {
        host.require(
                // No secret is replaced in this case, and a backup copy would survive rotation.
                installation.source() == null
                        ? host.privileged("sh", "-c", script, description, mark, CONFIGURATION)
                        : host.privileged("sh", "-c", script, description, mark, CONFIGURATION, SECRETS));
    }

    @Override
    public boolean hasJoinMarker() {
        return joining.bytesIfExists()
                .filter(saved ->
                        new String(saved, StandardCharsets.US_ASCII).strip().equals(instance))
                .isPresent();
    }

    @Override
    public void writeJoinMarker() {
        String owner = new RemoteFile(host, entry.dataDirectory().toString())
                .permissions()
                .owner();
        joining.write(instance + "\n", new RemoteFilePermissions("640", owner));
    }

    @Override
    public void deleteJoinMarker() {
        joining.delete();
    }

    /** Removes node-specific variables from an environment file. */
    static final class NodeVariables {
        private NodeVariables() {}

        static String removeFrom(String text) {
            List<String> names = ConfigFile.read("", new byte[0]).settings().stream()
                    .filter(EffectiveSetting::perNode)
                    .map(setting -> "RAFTKV_" + setting.key().replace(".", "__").toUpperCase(Locale.ROOT) + "=")
                    .toList();
            return text.lines()
                    .filter(line -> names.stream().noneMatch(line.strip()::startsWith))
                    .map(line -> line + "\n")
                    .collect(Collectors.joining());
        }
    }
}
