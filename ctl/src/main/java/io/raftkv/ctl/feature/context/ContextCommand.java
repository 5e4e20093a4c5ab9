package io.raftkv.ctl.feature.context;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.ContextFile;
import io.raftkv.ctl.base.context.ContextStore;
import io.raftkv.ctl.base.context.LearnedClusterIds;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.context.PrometheusEndpoint;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ContextNameCompletions;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.GlobalOptions;
import io.raftkv.ctl.cli.GroupCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.LocalSetupCommand;
import io.raftkv.ctl.cli.OptionValueParser;
import io.raftkv.ctl.feature.context.ContextCommand.ContextAddCommand;
import io.raftkv.ctl.feature.context.ContextCommand.ContextListCommand;
import io.raftkv.ctl.feature.context.ContextCommand.ContextRemoveCommand;
import io.raftkv.ctl.feature.context.ContextCommand.ContextShowCommand;
import io.raftkv.ctl.feature.context.ContextCommand.ContextUseCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Groups the {@code raftkvctl context} subcommands. */
@Command(
        name = "context",
        description = "Manage contexts, which store each cluster's endpoints and credentials.",
        subcommands = {
            ContextListCommand.class,
            ContextShowCommand.class,
            ContextUseCommand.class,
            ContextAddCommand.class,
            ContextSetCommand.class,
            ContextSyncCommand.class,
            ContextPublishCommand.class,
            ContextRemoveCommand.class
        })
public final class ContextCommand extends GroupCommand {
    /** Returns the result of a change to the context file. */
    static CommandReport changed(String name, ContextFile file, String outcome) {
        Map<String, String> result = Map.of("name", name, "file", file.path().toString());
        return CommandReport.of("ContextChange", result).line(outcome).name(name);
    }

    /** Implements {@code raftkvctl context add}. */
    @Command(
            name = "add",
            description = {
                "Add or replace the context for a cluster.",
                "Specify the cluster's nodes with --endpoints, or with one --node option per node."
            },
            footer = {
                "raftkvctl context add prod --endpoints https://kv1:8080,https://kv2:8080 --ca ca.pem --protect",
                "raftkvctl context add dev --node id=node1,http=http://kv1:8080,ssh=admin@kv1,sudo=true"
            })
    static final class ContextAddCommand extends LocalSetupCommand {
        @Parameters(paramLabel = "NAME", description = "Name of the context.")
        private String name;

        @Option(names = "--protect", description = "Require typing the context's name to confirm every change.")
        private boolean isProtected;

        @Option(
                names = "--cluster-id",
                paramLabel = "UUID",
                description = "ID of the only cluster to accept (default: the first cluster that responds).")
        private String clusterId;

        @Option(
                names = "--node",
                paramLabel = "id=ID,http=URL[,ssh=HOST][,service=NAME][,data_dir=DIR][,sudo=true]",
                description = {
                    "Add a node to the inventory, the context's list of nodes. Repeat the option for each node. Set"
                            + " 'ssh' to the host's SSH destination (default: this machine).",
                    "The default 'service' is 'raftkv', and the default 'data_dir' is /var/lib/raftkv. Set"
                            + " 'sudo=true' if the user on the host is not root but has passwordless sudo."
                })
        private List<String> nodes = List.of();

        @Option(
                names = "--prometheus",
                paramLabel = "URL",
                description = "Prometheus server that monitors the cluster. The 'timeline' and 'report' commands"
                        + " show its alerts.")
        private String prometheus;

        @Option(
                names = "--login-file",
                paramLabel = "FILE",
                description = "File containing USER:PASSWORD, if Prometheus requires authentication.")
        private Path loginFile;

        @Option(names = "--replace", description = "Replace an existing context with the same name.")
        private boolean replace;

        @Option(
                names = "--if-not-exists",
                description = "Succeed without a change if the context has at least these settings.")
        private boolean ifNotExists;

        @Override
        protected Change prepare(Invocation invocation) throws IOException {
            ContextFile file = invocation.contextStore().writable();
            Context existing = file.context(name).orElse(null);
            boolean kept = ifNotExists && existing != null && includes(existing, context(invocation.globalOptions()));
            if (existing != null && !kept && !replace) {
                throw CtlException.refused(
                        "there is already a context '" + name + "' in " + file.path(), "add --replace to replace it");
            }
            Context context = context(invocation.globalOptions());
            boolean done = kept || context.equals(existing);
            return change(invocation, "Add context " + name, "write " + file.path(), done, () -> {
                if (!done) {
                    ContextFile changed = file.with(context);
                    (changed.contexts().size() == 1 ? changed.withCurrent(name) : changed).save();
                }
                return changed(name, file, done ? name + " is unchanged" : "added " + name + " to " + file.path());
            });
        }

        /** Ignores additional nodes and settings, because commands such as join and login add them. */
        private static boolean includes(Context existing, Context requested) {
            return (existing.isProtected() || !requested.isProtected())
                    && existing.endpoints().containsAll(requested.endpoints())
                    && existing.nodes().containsAll(requested.nodes())
                    && requested.clusterId().or(existing::clusterId).equals(existing.clusterId())
                    && requested.tokenFile().or(existing::tokenFile).equals(existing.tokenFile())
                    && requested.tls().or(existing.tls()).equals(existing.tls())
                    && requested.prometheus().or(existing::prometheus).equals(existing.prometheus());
        }

        private Context context(GlobalOptions options) {
            List<NodeEntry> inventory = nodes.stream()
                    .map(text -> NodeOptionParser.parse(text, id -> Optional.empty()))
                    .toList();
            List<String> urls = new ArrayList<>(options.explicitEndpoints());
            if (urls.isEmpty()) {
                inventory.forEach(node -> urls.add(node.http()));
            }
            if (urls.isEmpty()) {
                throw CtlException.usage("a context needs --endpoints or --node");
            }
            urls.forEach(Endpoint::parse);
            if (prometheus == null && loginFile != null) {
                throw CtlException.usage("--login-file needs --prometheus");
            }
            Optional<Path> login = Optional.ofNullable(loginFile).map(Path::toAbsolutePath);
            return OptionValueParser.parse(() -> new Context(
                    name,
                    isProtected,
                    Optional.ofNullable(clusterId),
                    urls,
                    options.explicitTokenFile().map(Path::toAbsolutePath),
                    options.explicitTls().absolute(),
                    inventory,
                    Optional.ofNullable(prometheus).map(url -> new PrometheusEndpoint(url, login))));
        }
    }

    /** Implements {@code raftkvctl context list}. */
    @Command(
            name = "list",
            description = "List the contexts.",
            footer = {"raftkvctl context list"})
    static final class ContextListCommand extends CtlCommand {

        private record Item(
                String name,
                boolean current,
                @JsonProperty("protected") boolean isProtected,
                List<String> endpoints,
                int nodes) {}

        private record Items(List<Item> contexts) {}

        @Override
        protected ExitCode run(Invocation invocation) {
            ContextStore store = invocation.contextStore();
            String current = store.currentName().orElse("");
            List<Item> items = store.contexts().stream()
                    .map(context -> item(context, current))
                    .toList();
            Table table = Table.withHeadings("CURRENT", "NAME", "PROTECTED", "ENDPOINTS", "NODES");
            for (Item item : items) {
                table.row(
                        item.current() ? "*" : "",
                        item.name(),
                        item.isProtected() ? "yes" : "",
                        String.join(",", item.endpoints()),
                        item.nodes());
            }
            invocation.print(CommandReport.of("ContextList", new Items(items))
                    .table(table, "no clusters yet; to add one: raftkvctl context add --help")
                    .names(items.stream().map(Item::name).toList()));
            return ExitCode.OK;
        }

        private static Item item(Context context, String current) {
            return new Item(
                    context.name(),
                    context.name().equals(current),
                    context.isProtected(),
                    context.endpoints(),
                    context.nodes().size());
        }
    }

    /** Implements {@code raftkvctl context show}. */
    @Command(
            name = "show",
            description = "Show the current context or a named context.",
            footer = {"raftkvctl context show", "raftkvctl context show prod"})
    static final class ContextShowCommand extends CtlCommand {
        @Parameters(
                arity = "0..1",
                paramLabel = "NAME",
                completionCandidates = ContextNameCompletions.class,
                description = "Name of the context (default: the current context).")
        private String name;

        private record Node(String id, String http, String ssh, String service, String dataDir, boolean sudo) {}

        private record ContextDetails(
                String name,
                @JsonProperty("protected") boolean isProtected,
                String clusterId,
                List<String> endpoints,
                String tokenFile,
                String prometheus,
                List<Node> nodes) {}

        @Override
        protected ExitCode run(Invocation invocation) {
            Context context = name == null
                    ? invocation.context()
                    : invocation.contextStore().require(name);
            ContextDetails details = new ContextDetails(
                    context.name(),
                    context.isProtected(),
                    context.clusterId().orElse(null),
                    context.endpoints(),
                    context.tokenFile().map(Path::toString).orElse(null),
                    context.prometheus().map(PrometheusEndpoint::url).orElse(null),
                    context.nodes().stream().map(ContextShowCommand::node).toList());
            Optional<String> learned =
                    LearnedClusterIds.of(invocation.environment()).find(context);
            CommandReport report = CommandReport.of("Context", details)
                    .line("name        ", details.name())
                    .line("protected   ", details.isProtected() ? "yes" : "no")
                    .line(
                            "cluster ID  ",
                            context.clusterId()
                                    .or(() -> learned.map(id -> id + " (learned)"))
                                    .orElse("not known yet"))
                    .line("endpoints   ", String.join(", ", details.endpoints()))
                    .line("token file  ", Objects.requireNonNullElse(details.tokenFile(), "none"))
                    .name(details.name());
            context.prometheus().ifPresent(server -> report.line("prometheus  ", server.url()));
            if (!details.nodes().isEmpty()) {
                Table table = Table.withHeadings("NODE", "HTTP", "SSH", "SERVICE", "DATA DIR", "SUDO");
                for (Node node : details.nodes()) {
                    table.row(
                            node.id(),
                            node.http(),
                            node.ssh(),
                            node.service(),
                            node.dataDir(),
                            node.sudo() ? "yes" : null);
                }
                report.line().table(table);
            }
            invocation.print(report);
            return ExitCode.OK;
        }

        /** Fills in defaults for remote nodes only, because a local node may not run as a service. */
        private static Node node(NodeEntry entry) {
            boolean remote = entry.ssh().isPresent();
            return new Node(
                    entry.id(),
                    entry.http(),
                    entry.ssh().orElse(null),
                    remote ? entry.serviceName() : entry.service().orElse(null),
                    (remote ? Optional.of(entry.dataDirectory()) : entry.dataDir())
                            .map(Path::toString)
                            .orElse(null),
                    entry.sudo());
        }
    }

    /** Implements {@code raftkvctl context use}. */
    @Command(
            name = "use",
            description = "Set the current context.",
            footer = {"raftkvctl context use prod"})
    static final class ContextUseCommand extends CtlCommand {
        @Parameters(
                paramLabel = "NAME",
                completionCandidates = ContextNameCompletions.class,
                description = "Name of the context.")
        private String name;

        @Override
        protected ExitCode run(Invocation invocation) {
            ContextStore store = invocation.contextStore();
            Context context = store.require(name);
            store.writable().withCurrent(context.name()).save();
            invocation.print(CommandReport.of("ContextChoice", Map.of("current_context", name))
                    .line("now using ", name)
                    .name(name));
            ExitCode result = ExitCode.OK;
            for (String variable : List.of("RAFTKVCTL_CONTEXT", "RAFTKVCTL_ENDPOINTS")) {
                String value = invocation.environment().getOrDefault(variable, "");
                if (!value.isBlank() && !value.equals(name)) {
                    invocation.warn("commands in this shell still use " + value + ", because " + variable
                            + " is set; to switch: unset " + variable);
                    result = ExitCode.PARTIAL;
                }
            }
            return result;
        }
    }

    /** Implements {@code raftkvctl context remove}. */
    @Command(
            name = "remove",
            description = "Remove a context without changing its cluster.",
            footer = {"raftkvctl context remove staging"})
    static final class ContextRemoveCommand extends LocalSetupCommand {
        @Parameters(
                paramLabel = "NAME",
                completionCandidates = ContextNameCompletions.class,
                description = "Name of the context.")
        private String name;

        @Option(names = "--if-exists", description = "Succeed without a change if there is no such context.")
        private boolean ifExists;

        @Override
        protected Change prepare(Invocation invocation) throws IOException {
            ContextFile file = invocation.contextStore().writable();
            boolean absent = file.context(name).isEmpty();
            if (absent && !ifExists) {
                throw new CtlException(ExitCode.NOT_FOUND, "there is no context '" + name + "' in " + file.path());
            }
            return change(invocation, "Remove context " + name, "write " + file.path(), absent, () -> {
                if (!absent) {
                    file.without(name).save();
                    LearnedClusterIds.of(invocation.environment()).forget(name);
                }
                return changed(
                        name, file, (absent ? name + " is not in " : "removed " + name + " from ") + file.path());
            });
        }
    }
}
