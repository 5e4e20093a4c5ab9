package io.raftkv.ctl.feature.playground;

import io.raftkv.ctl.base.context.ClientTlsFiles;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.ContextFile;
import io.raftkv.ctl.base.context.ContextStore;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Maintains the context that other commands use to connect to a playground. */
final class PlaygroundContextUpdater {
    private PlaygroundContextUpdater() {}

    /** Adds or updates the context, preserving its token, TLS files and URL scheme. */
    static void add(Playground playground, Invocation invocation) {
        ContextFile file = invocation.contextStore().writable();
        Optional<Context> existing = file.context(playground.name());
        List<NodeEntry> nodes = playground.nodes().stream()
                .map(node -> NodeEntry.local(
                        node.id(),
                        url(playground, node, existing),
                        playground.filesOf(node).data()))
                .toList();
        Context context = Context.of(
                        playground.name(), nodes.stream().map(NodeEntry::http).toList())
                .withNodes(nodes);
        if (playground.hasTls()) {
            Path ca = new SecuredPlaygroundSetup(invocation, playground).caFile();
            context = context.withTls(existing.map(Context::tls)
                    .filter(files -> files.ca().isPresent())
                    .orElse(new ClientTlsFiles(
                            Optional.of(ca).filter(Files::exists), Optional.empty(), Optional.empty())));
        }
        file.with(existing.flatMap(Context::tokenFile)
                        .map(context::withTokenFile)
                        .orElse(context))
                .save();
    }

    /**
     * Returns the node's URL. An existing HTTP URL is kept during an access migration, when the node accepts both
     * protocols.
     */
    private static String url(Playground playground, PlaygroundNode node, Optional<Context> existing) {
        String configuredUrl =
                playground.filesOf(node).contextOf(node).endpoints().get(0);
        return existing.flatMap(context -> context.node(node.id()))
                .map(NodeEntry::http)
                .filter(url ->
                        url.equals(node.url()) && playground.filesOf(node).acceptsPlaintext())
                .orElse(configuredUrl);
    }

    /** Removes the context if it belongs to this playground. */
    static void remove(Playground playground, ContextStore store) {
        ContextFile file = store.writable();
        if (file.context(playground.name())
                .filter(context -> belongsTo(playground, context))
                .isPresent()) {
            file.without(playground.name()).save();
        }
    }

    /** @throws CtlException if a context with this name exists and does not belong to a playground */
    static void requireNameAvailable(String name, ContextStore store) {
        Optional<Context> taken = store.contexts().stream()
                .filter(context -> context.name().equals(name))
                .findFirst();
        boolean foreign = taken.isPresent()
                && (taken.get().nodes().isEmpty()
                        || !taken.get().nodes().stream().allMatch(PlaygroundContextUpdater::isPlaygroundNode));
        if (foreign) {
            throw CtlException.refused(
                    "there is already a context '" + name + "', and it does not belong to a playground",
                    "choose another name for the playground: --name");
        }
    }

    private static boolean belongsTo(Playground playground, Context context) {
        return context.nodes().stream()
                .allMatch(node -> node.dataDir()
                        .filter(data -> data.startsWith(playground.directory()))
                        .isPresent());
    }

    private static boolean isPlaygroundNode(NodeEntry node) {
        return node.isLocal()
                && node.service().isEmpty()
                && node.dataDir().filter(data -> data.endsWith("data")).isPresent();
    }
}
