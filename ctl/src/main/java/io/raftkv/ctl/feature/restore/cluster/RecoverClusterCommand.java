package io.raftkv.ctl.feature.restore.cluster;

import static io.raftkv.util.ShellCommand.command;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.client.RequestSender;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.ContextFile;
import io.raftkv.ctl.base.context.ContextStore;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.AgentPackage;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.BackupIdCompletions;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.ClusterProvisioner;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.InitialAccess;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationConflicts;
import io.raftkv.ctl.cli.OperationRunner;
import io.raftkv.ctl.cli.OperationTakeover;
import io.raftkv.ctl.cli.OptionValueParser;
import io.raftkv.ctl.cli.PassphraseOption;
import io.raftkv.ctl.cli.ProvisioningRequest;
import io.raftkv.ctl.feature.restore.epoch.HostState;
import io.raftkv.ctl.feature.restore.epoch.RestoreDestination;
import io.raftkv.ctl.feature.restore.point.RestorePointOptions;
import io.raftkv.ctl.feature.restore.point.RestorePointSummary;
import io.raftkv.ctl.feature.restore.point.RestorePreview;
import io.raftkv.ctl.feature.restore.point.RestoreSelection;
import io.raftkv.ctl.feature.restore.run.PreparedRestore;
import io.raftkv.ctl.feature.restore.run.RestoreOperation;
import io.raftkv.ctl.feature.restore.run.RestoreParameters;
import io.raftkv.ctl.feature.restore.run.RestoreSpaceCheck;
import io.raftkv.ctl.service.config.ConfigTemplate;
import io.raftkv.ctl.service.credentials.CertificateAuthority;
import io.raftkv.ctl.service.credentials.LocalCaRotator;
import io.raftkv.ctl.service.credentials.NodeCertificateProvisioner;
import io.raftkv.ctl.service.kit.KitFile;
import io.raftkv.ctl.service.kit.RecoveryKit;
import io.raftkv.ctl.service.repository.Repository;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl recover cluster}, which rebuilds a lost cluster on new hosts from a backup. */
@Command(
        name = "cluster",
        description = {
            "Rebuild a lost cluster on new hosts from a backup.",
            "Installs the agent over SSH and starts it with the restored data. With a recovery kit and the"
                    + " original host names, applications keep their tokens and their CA file. Import the kit first"
                    + " with 'raftkvctl kit import'.",
            "The backup's admin tokens are revoked, and you receive a new token.",
            "If the command is interrupted, continue with 'raftkvctl op resume' or roll back with 'raftkvctl op"
                    + " abort'."
        },
        footer = {
            "raftkvctl recover cluster --kit prod.kit --package raftkv-agent.deb",
            "# Without a kit",
            "raftkvctl recover cluster kv1 kv2 kv3 --name prod --package agent.deb --repo /backup"
        })
public final class RecoverClusterCommand extends ChangeCommand {
    @Parameters(
            arity = "0..9",
            paramLabel = "HOST",
            description = "SSH destination: HOST or USER@HOST (default: the context's hosts).")
    private List<String> hosts = List.of();

    @Option(names = "--kit", paramLabel = "FILE", description = "The cluster's recovery kit.")
    private Path kitFile;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Name of the cluster's context (default: the kit's context, or else the selected context).")
    private String name;

    @Option(
            names = "--package",
            required = true,
            paramLabel = "FILE",
            description = "The raftkv-agent package to install (.deb or .rpm).")
    private Path packageFile;

    @Option(
            names = "--backup",
            paramLabel = "ID|FILE",
            completionCandidates = BackupIdCompletions.class,
            description = "Backup to restore (default: latest). Repeat the option for a chain of files.")
    private List<String> backups = List.of();

    @Option(
            names = "--keep-admin",
            paramLabel = "NAME",
            split = ",",
            description = "Restored admin token that must not be revoked.")
    private List<String> keptAdmins = List.of();

    @Option(
            names = "--access",
            paramLabel = "MODE",
            description = "Either 'secured' (default) or 'unsecured'. Required with an unsecured cluster's kit.")
    private InitialAccess access;

    @Option(
            names = "--tls-name",
            paramLabel = "HOST",
            split = ",",
            description = "Additional host name for every node's certificate, such as a load balancer's.")
    private List<String> tlsNames = List.of();

    @Mixin
    private RestorePointOptions point;

    @Mixin
    private PassphraseOption passphrase;

    @Override
    protected Change prepare(Invocation original) throws IOException {
        original.tolerateOtherCluster();
        if (original.globalOptions()
                .token(Context.LOCAL, original.environment())
                .isPresent()) {
            throw CtlException.usage(
                    "this command obtains its own token, because it revokes the restored admin tokens",
                    "omit --token-file, and unset RAFTKVCTL_TOKEN and RAFTKVCTL_TOKEN_FILE");
        }
        AgentPackage agent = AgentPackage.of(packageFile);
        RebuildTarget target =
                target(original, original.kind(RebuildOperation.class).provisioner());
        ProvisioningRequest.requireTlsNames(tlsNames, target.requiresTokens());
        adapter(target).ifPresent(adapter -> adapter.requireUsable(target.nodes()));
        new OperationConflicts(original.withContext(target.previous().orElse(Context.LOCAL)))
                .requireNoneOfThisUser("context " + target.name());

        Optional<String> lostCluster = target.kit()
                .map(RecoveryKit::clusterId)
                .or(() -> target.previous().flatMap(Context::clusterId));
        Invocation invocation = original.withContext(OptionValueParser.parse(() ->
                target.context(lostCluster, original.certificates(target.name()).caFile())));
        RebuildOperation kind = invocation.kind(RebuildOperation.class);
        target.kit().ifPresent(kind::useKit);
        Optional<Operation> unfinished = new OperationTakeover(invocation).findUnfinished(kind, target.nodes());
        target.previous()
                .ifPresent(previous ->
                        requireLost(invocation, previous, unfinished.isPresent() ? target.nodes() : List.of()));
        RestoreSelection selection = RestoreSelection.of(
                invocation,
                point.withBackups(backups.isEmpty() ? List.of(Repository.LATEST) : backups),
                Optional.empty());
        hold(selection.lock(invocation));
        return unfinished.isPresent()
                ? takeOver(invocation, kind, target, selection, agent, unfinished.get())
                : recover(invocation, kind, target, selection, agent);
    }

    private RebuildTarget target(Invocation invocation, ClusterProvisioner provisioner) throws IOException {
        Optional<RecoveryKit> kit = kitFile == null
                ? Optional.empty()
                : Optional.of(new KitFile(kitFile).read(() -> passphrase.read(invocation)));
        ContextStore store = invocation.contextStore();
        String context = Optional.ofNullable(name)
                .or(invocation.globalOptions()::contextName)
                .or(() -> kit.map(saved -> saved.context().name()))
                .orElseGet(() -> store.current().name());
        if (name != null
                && invocation
                        .globalOptions()
                        .contextName()
                        .filter(other -> !other.equals(name))
                        .isPresent()) {
            throw CtlException.usage("--name and --context name different contexts");
        }
        Optional<Context> previous = find(store, context);
        if (kit.isPresent()) {
            Optional<X509Certificate> authority = kit.get().authority();
            Optional<X509Certificate> local = new LocalCaRotator(CertificateAuthority.directory(store, context))
                    .known().stream().findFirst();
            if (previous.isEmpty() || (authority.isPresent() && !authority.equals(local))) {
                throw CtlException.refused(
                        previous.isEmpty()
                                ? "there is no context " + context
                                : "context " + context + " does not have the kit's CA",
                        command("raftkvctl kit import %s --name %s", kitFile, context)
                                + (local.isPresent()
                                        ? "; if this machine's CA is newer than the kit, omit --kit"
                                        : ""));
            }
        } else if (previous.isEmpty() && name == null) {
            throw CtlException.usage(
                    "there is no context for the lost cluster",
                    "add --kit FILE, or list the hosts and add --name NAME");
        }
        return RebuildTarget.of(context, previous, kit, hosts, access, provisioner);
    }

    private static Optional<Context> find(ContextStore store, String context) {
        try {
            return Optional.of(store.require(context));
        } catch (CtlException absent) {
            return Optional.empty();
        }
    }

    /**
     * Refuses to create a second cluster with the same ID, or to overwrite a running cluster's context.
     *
     * @param recovering the nodes that an unfinished recovery may have started
     */
    private static void requireLost(Invocation invocation, Context previous, List<NodeEntry> recovering) {
        List<String> urls = new ArrayList<>(
                previous.nodes().isEmpty()
                        ? previous.endpoints()
                        : previous.nodes().stream().map(NodeEntry::http).toList());
        recovering.forEach(node -> urls.removeIf(url ->
                Endpoint.parse(url).host().equals(Endpoint.parse(node.http()).host())));
        List<Boolean> running = Parallel.map(
                urls,
                url -> responds(
                        Context.of(previous.name(), List.of(url)).withTls(previous.tls()), invocation.timeout()));
        if (running.contains(true)) {
            throw CtlException.refused(
                    "cluster " + previous.name() + " is not lost: " + urls.get(running.indexOf(true))
                            + " responds; nothing was changed",
                    command("to keep that node's data: raftkvctl recover quorum --context %s", previous.name())
                            + command(
                                    "; to replace the data: raftkvctl restore run latest --context %s",
                                    previous.name()));
        }
    }

    private static boolean responds(Context node, Duration timeout) {
        try (AgentClient agent = AgentClient.of(node, Optional.empty(), timeout)) {
            agent.health();
            return true;
        } catch (CtlException e) {
            return RequestSender.isCertificateRejected(e);
        }
    }

    private Optional<KitNodeAdapter> adapter(RebuildTarget target) {
        return target.kit()
                .map(kit -> new KitNodeAdapter(
                        kit, target.securing(), target.nodes().size() == 1, tlsNames));
    }

    private Change recover(
            Invocation invocation,
            RebuildOperation kind,
            RebuildTarget target,
            RestoreSelection selection,
            AgentPackage agent)
            throws IOException {
        OperationRunner runner = new OperationRunner(invocation);
        String id = runner.store().newId();
        RestorePreview preview = selection.preview(invocation, true);
        JsonNode provisioning = kind.provisioner().prepare(provisioningRequest(target, agent, id));
        RebuildParameters parameters;
        Plan plan;
        Runnable cleanUp = () -> kind.provisioner().cleanUp(provisioning, id);
        try {
            parameters =
                    parameters(invocation, target, selection, preview, destinations(invocation, target), provisioning);
            RestoreSpaceCheck.requireOnAll(invocation, parameters.restore(), id, preview.cost());
            plan = Plan.of(kind.procedure(
                    parameters, id, preview.verified(), notes(invocation, target, selection, preview, parameters)));
        } catch (IOException | RuntimeException e) {
            cleanUp.run();
            throw e;
        }
        Change.Action<CommandReport> recover = () -> {
            selection.fetch();
            // A remote backup's members are known only after the download.
            Procedure procedure = kind.procedure(
                    parameters.withFormerHosts(target.formerHosts(selection.backedUpMembers())),
                    id,
                    preview.verified(),
                    List.of());
            saveContext(invocation, target, preview.point().clusterId());
            return kind.conclude(runner.execute(kind, procedure, id));
        };
        return Change.of(invocation, plan, Consent.IRREVERSIBLE, recover).unlessConfirmed(cleanUp);
    }

    private Change takeOver(
            Invocation invocation,
            RebuildOperation kind,
            RebuildTarget target,
            RestoreSelection selection,
            AgentPackage agent,
            Operation recorded)
            throws IOException {
        RestorePreview preview = selection.preview(invocation, true);
        ProvisioningRequest request = provisioningRequest(target, agent, recorded.id());
        RebuildAdoption.Planner planner = (places, provisioning, check) -> parameters(
                invocation,
                target,
                selection,
                preview,
                places,
                kind.provisioner().adopt(request, provisioning, check));
        boolean pointNamed = !backups.isEmpty() || point.target().isPresent();
        return new OperationTakeover(invocation)
                .finish(
                        kind,
                        recorded,
                        new RebuildAdoption(
                                invocation.context(), invocation.cluster(), Optional.of(planner), pointNamed),
                        () -> saveContext(invocation, target, preview.point().clusterId()));
    }

    private ProvisioningRequest provisioningRequest(RebuildTarget target, AgentPackage agent, String id) {
        Map<String, ConfigTemplate> templates = new HashMap<>();
        adapter(target)
                .ifPresent(adapter ->
                        target.nodes().forEach(node -> templates.put(node.id(), adapter.template(node, id))));
        return new ProvisioningRequest(
                target.name(), target.nodes(), agent, target.securing(), tlsNames, templates, List.of());
    }

    private RebuildParameters parameters(
            Invocation invocation,
            RebuildTarget target,
            RestoreSelection selection,
            RestorePreview preview,
            List<RestoreDestination> places,
            JsonNode provisioning)
            throws IOException {
        return new RebuildParameters(
                RestoreParameters.of(
                        selection,
                        preview,
                        Optional.empty(),
                        target.name(),
                        places,
                        Optional.empty(),
                        Optional.empty(),
                        false),
                provisioning,
                kitReference(target).orElse(null),
                target.requiresTokens(),
                target.securing(),
                keptAdmins,
                target.clientChanges(invocation.certificates()),
                target.formerHosts(selection.backedUpMembers()));
    }

    private Optional<KitReference> kitReference(RebuildTarget target) {
        return adapter(target)
                .map(adapter -> new KitReference(
                        kitFile.toAbsolutePath().toString(),
                        passphrase.file(),
                        adapter.kit().createdMs(),
                        adapter.kit().rotations(),
                        target.nodes().stream().map(adapter::assignment).toList()));
    }

    /** Returns the data directories. A set-aside path is needed for a mount point, and for the files that an abandoned recovery left on the bootstrap node. */
    private static List<RestoreDestination> destinations(Invocation invocation, RebuildTarget target)
            throws IOException {
        List<RestoreDestination> destinations = new ArrayList<>();
        for (NodeEntry node : target.nodes()) {
            RestoreDestination place = PreparedRestore.destination(
                    node.id(), invocation.cluster().node(node).files(), node.dataDirectory(), false);
            boolean mounted = place.aside() != null && Path.of(place.aside()).startsWith(place.data());
            boolean leftovers = destinations.isEmpty()
                    && place.aside() != null
                    && invocation.cluster().node(node).files().view().hasContents(node.dataDirectory(), Set.of());
            destinations.add(new RestoreDestination(
                    place.node(),
                    place.data(),
                    mounted || leftovers ? place.aside() : null,
                    false,
                    HostState.read(invocation.hosts(), node)));
        }
        return destinations;
    }

    private static List<String> notes(
            Invocation invocation,
            RebuildTarget target,
            RestoreSelection selection,
            RestorePreview preview,
            RebuildParameters parameters) {
        RestorePointSummary restored = parameters.restore().point();
        List<String> notes = new ArrayList<>(List.of(
                "LOST: everything that was written after the restored state",
                RestoreOperation.describeKept(restored),
                preview.cost().describe()));

        invocation
                .pinnedCluster()
                .filter(lost -> !lost.equals(restored.clusterId()))
                .ifPresent(lost -> notes.add("the backup is from ANOTHER CLUSTER, " + restored.clusterId()
                        + "; the lost cluster is " + lost));
        Stream.of(selection.notes(), restored.warnings(), target.notes(), parameters.clientChanges())
                .forEach(notes::addAll);
        notes.add(RebuildTarget.splitBrainRisk(target.name(), parameters.formerHosts()));
        return notes;
    }

    /** Saves the context before the operation begins, because a resumed operation needs it to reach the hosts. */
    private static void saveContext(Invocation invocation, RebuildTarget target, String clusterId) {
        NodeCertificateProvisioner certificates = invocation.certificates();
        if (target.securing()) {
            certificates.ensureAuthority();
        }
        Optional<String> pinned = target.previous().flatMap(Context::clusterId).map(lost -> clusterId);
        ContextFile file = invocation.contextStore().writable().with(target.context(pinned, certificates.caFile()));
        (file.contexts().size() == 1 ? file.withCurrent(target.name()) : file).save();
        invocation.globalOptions().requireContext(target.name(), invocation.environment()); // may refuse
        invocation.reloadContext(); // An earlier client may have been created before the CA existed.
    }
}
