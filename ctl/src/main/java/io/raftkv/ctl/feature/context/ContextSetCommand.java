package io.raftkv.ctl.feature.context;

import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.cluster.InventoryEditor;
import io.raftkv.ctl.base.context.ClientTlsFiles;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.ContextFile;
import io.raftkv.ctl.base.context.PrometheusEndpoint;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.GlobalOptions;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.LocalSetupCommand;
import io.raftkv.ctl.cli.NodeArgument;
import io.raftkv.ctl.cli.OptionValueParser;
import io.raftkv.util.Check;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl context set}. */
@Command(
        name = "set",
        description = {
            "Change individual nodes or settings of a context.",
            "The values of --endpoints, --token-file, --ca, --cert and --key are stored too. All other settings are kept,"
                    + " and the cluster is not changed."
        },
        footer = {
            "raftkvctl context set --node id=node2,ssh=admin@kv2",
            "raftkvctl context set prod --protect --ca ca.pem",
            "raftkvctl context set --remove-node node3 --unset prometheus"
        })
final class ContextSetCommand extends LocalSetupCommand {
    private static final List<String> SETTINGS =
            List.of("protect", "cluster-id", "token-file", "ca", "cert", "key", "prometheus", "login-file");

    @Mixin
    private ContextArgument argument;

    @Option(
            names = "--node",
            paramLabel = "id=ID[,FIELD=VALUE]",
            description = "Add a node, or change its fields 'http', 'ssh', 'service', 'data_dir' or 'sudo'."
                    + " An empty value resets a field. Repeat the option for each node.")
    private List<String> nodes = List.of();

    @Option(
            names = "--remove-node",
            paramLabel = "ID",
            split = ",",
            description = "Remove a node and its endpoint from the context.")
    private List<String> removed = List.of();

    @Option(names = "--protect", description = "Require typing the context's name to confirm every change.")
    private boolean protect;

    @Option(
            names = "--cluster-id",
            paramLabel = "UUID",
            description = "ID of the only cluster to accept (default: the first cluster that responds).")
    private String clusterId;

    @Option(names = "--prometheus", paramLabel = "URL", description = "Prometheus server that monitors the cluster.")
    private String prometheus;

    @Option(
            names = "--login-file",
            paramLabel = "FILE",
            description = "File containing USER:PASSWORD, if Prometheus requires authentication.")
    private Path loginFile;

    @Option(
            names = "--unset",
            paramLabel = "SETTING",
            split = ",",
            description = "Remove a setting: 'protect', 'cluster-id', 'token-file', 'ca', 'cert', 'key',"
                    + " 'prometheus' or 'login-file'.")
    private List<String> unset = List.of();

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        for (String setting : unset) {
            if (!SETTINGS.contains(setting)) {
                throw CtlException.usage(
                        "--unset: there is no setting '" + setting + "'", "use one of " + String.join(", ", SETTINGS));
            }
        }
        Context before = argument.stored(invocation);
        Context after = OptionValueParser.parse(() -> withSettings(withNodes(before), invocation.globalOptions()));
        ContextFile file = invocation.contextStore().writable();
        String name = after.name();
        boolean done = after.equals(before);
        return change(invocation, "Change context " + name, "write " + file.path(), done, () -> {
            if (done) {
                return ContextCommand.changed(name, file, name + " is unchanged");
            }
            file.with(after).save();
            return ContextCommand.changed(name, file, "updated " + name + " in " + file.path());
        });
    }

    private Context withNodes(Context stored) {
        Context context = stored;
        for (String text : nodes) {
            context = InventoryEditor.apply(context, List.of(NodeOptionParser.parse(text, context::node)), List.of());
        }
        removed.forEach(id -> NodeArgument.entry(stored, id));
        return InventoryEditor.apply(context, List.of(), removed);
    }

    private Context withSettings(Context context, GlobalOptions options) {
        List<String> endpoints = options.explicitEndpoints();
        endpoints.forEach(Endpoint::parse);
        ClientTlsFiles tls = context.tls();
        return new Context(
                context.name(),
                protect || (context.isProtected() && !unset.contains("protect")),
                Optional.ofNullable(clusterId).or(() -> kept("cluster-id", context.clusterId())),
                endpoints.isEmpty() ? context.endpoints() : endpoints,
                options.explicitTokenFile().map(Path::toAbsolutePath).or(() -> kept("token-file", context.tokenFile())),
                options.explicitTls()
                        .absolute()
                        .or(new ClientTlsFiles(
                                kept("ca", tls.ca()), kept("cert", tls.certificate()), kept("key", tls.key()))),
                context.nodes(),
                prometheus(kept("prometheus", context.prometheus())));
    }

    private Optional<PrometheusEndpoint> prometheus(Optional<PrometheusEndpoint> stored) {
        Optional<String> url = Optional.ofNullable(prometheus).or(() -> stored.map(PrometheusEndpoint::url));
        Check.argument(url.isPresent() || loginFile == null, "--login-file needs --prometheus");
        Optional<Path> login = Optional.ofNullable(loginFile)
                .map(Path::toAbsolutePath)
                .or(() -> kept("login-file", stored.flatMap(PrometheusEndpoint::loginFile)));
        return url.map(address -> new PrometheusEndpoint(address, login));
    }

    private <T> Optional<T> kept(String setting, Optional<T> stored) {
        return unset.contains(setting) ? Optional.empty() : stored;
    }
}
