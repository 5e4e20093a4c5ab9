package io.raftkv.ctl.feature.member;

import io.raftkv.api.ExitCode;
import io.raftkv.config.ConfigFile;
import io.raftkv.config.EffectiveSetting;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.host.RemoteFilePermissions;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.NodeArgument;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.service.credentials.JoiningNodeCertificate;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** On a machine that is reached by ssh, or this one. */
final class HostNodeSetup implements NodeSetup {
    /** Where the package's service looks. */
    private static final String CONFIGURATION = "/etc/raftkv/config.yaml";

    private static final String SECRETS = "/etc/raftkv/raftkv.env";
    private static final String PACKAGED = "/usr/lib/raftkv-agent/etc/config.yaml";
    /** See {@code agent/docs/data-directory.md}. */
    private static final String JOINING = "joining";

    private static final Pattern MARK = Pattern.compile("\\A# Written for \\S+ by raftkvctl, operation \\S+\n");

    /** Both know a file of this operation by its first line. */
    private static final String KEEP = """
            set -eu
            mark=$1; shift
            for file; do
                if [ ! -e "$file" ]; then rm -f -- "$file.before"
                elif ! grep -qxF -- "$mark" "$file"; then cp -a -- "$file" "$file.before"; sync -- "$file.before"
                fi
            done
            """;

    private static final String TAKE_BACK = """
            set -eu
            mark=$1; shift
            for file; do
                [ -e "$file" ] && grep -qxF -- "$mark" "$file" || continue
                if [ -e "$file.before" ]; then mv -fT -- "$file.before" "$file"; else rm -- "$file"; fi
                sync -- "$(dirname -- "$file")"
            done
            """;

    private final Invocation invocation;
    private final NodeEntry entry;
    private final String instance;
    private final AgentInstallSpec outfit;
    private final Host host;
    private final RemoteFile configuration;
    private final RemoteFile joining;
    /** The first line of what this operation writes. */
    private final String mark;

    HostNodeSetup(Invocation invocation, String operation, JoiningNode arrival) {
        this.invocation = invocation;
        this.entry = arrival.place().entry();
        this.instance = arrival.instance();
        this.outfit = arrival.outfit();
        this.host = invocation.hosts().host(entry);
        this.configuration = new RemoteFile(host, CONFIGURATION);
        this.joining =
                new RemoteFile(host, entry.dataDirectory().resolve(JOINING).toString());
        this.mark = "# Written for " + entry.id() + " by raftkvctl, operation " + operation;
    }

    @Override
    public boolean isConfigured() {
        return configuration
                .bytesIfAny()
                .filter(saved -> new String(saved, StandardCharsets.UTF_8).startsWith(mark + "\n"))
                .isPresent();
    }

    @Override
    public void configure() {
        run(KEEP, "save the previous configuration");
        String text;
        if (outfit.source() == null) {
            RemoteFile packaged = new RemoteFile(host, PACKAGED);
            text = packaged.decoded(packaged.bytesIfAny().orElse(new byte[0]));
        } else {
            Host source = invocation.hosts().host(NodeArgument.entry(invocation.context(), outfit.source()));
            text = new RemoteFile(source, outfit.file()).text();
            RemoteFile secrets = new RemoteFile(source, SECRETS);
            secrets.bytesIfAny()
                    .map(secrets::decoded)
                    .ifPresent(saved -> new RemoteFile(host, SECRETS)
                            .write(marked(NodeVariables.without(saved)), RemoteFilePermissions.OF_SETTINGS));
        }
        text = marked(ConfigEdit.apply(entry.id() + ": " + CONFIGURATION, text, outfit.edits()));
        if (outfit.source() != null) {
            ConfigFile settings = ConfigFile.read(CONFIGURATION, text.getBytes(StandardCharsets.UTF_8));
            JoiningNodeCertificate.of(
                            invocation.certificates(),
                            NodeArgument.entry(invocation.context(), outfit.source()),
                            settings,
                            entry)
                    .ifPresent(certificate -> certificate.put(settings, mark));
        }
        List<String> problems = configuration.problemsWith(
                text,
                RemoteFilePermissions.OF_SETTINGS,
                invocation.hosts().service(entry).software());
        if (!problems.isEmpty()) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    entry.id() + " would not start with "
                            + (outfit.source() == null
                                    ? "this configuration"
                                    : "the configuration of " + outfit.source())
                            + ": "
                            + problems.get(0),
                    "fix the problem on " + entry.id()
                            + ", then resume; if the agent cannot read a file: chgrp raftkv FILE && chmod g+r FILE");
        }
        configuration.write(text, RemoteFilePermissions.OF_SETTINGS);
    }

    /** Its model may have come in the same way. */
    private String marked(String text) {
        return mark + "\n" + MARK.matcher(text).replaceFirst("");
    }

    @Override
    public void takeConfigurationBack() {
        run(TAKE_BACK, "roll back the configuration");
        host.require(host.privileged(
                "sh",
                "-c",
                TAKE_BACK,
                "roll back the certificate",
                mark,
                JoiningNodeCertificate.path(invocation.hosts(), entry)));
    }

    /** @param what it does, for messages */
    private void run(String script, String what) {
        host.require(
                outfit.source() == null // then no secret is replaced, and a copy of it would outlive its rotation
                        ? host.privileged("sh", "-c", script, what, mark, CONFIGURATION)
                        : host.privileged("sh", "-c", script, what, mark, CONFIGURATION, SECRETS));
    }

    @Override
    public boolean isMarked() {
        return joining.bytesIfAny()
                .filter(saved ->
                        new String(saved, StandardCharsets.US_ASCII).strip().equals(instance))
                .isPresent();
    }

    @Override
    public void mark() {
        String owner =
                new RemoteFile(host, entry.dataDirectory().toString()).rights().owner();
        joining.write(instance + "\n", new RemoteFilePermissions("640", owner));
    }

    @Override
    public void unmark() {
        joining.delete();
    }

    /** The variables of a node's environment file that are about this one node. */
    static final class NodeVariables {
        private NodeVariables() {}

        static String without(String text) {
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
