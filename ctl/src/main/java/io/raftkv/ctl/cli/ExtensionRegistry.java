package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.journal.OperationKind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The extensions that features provide to the command framework, which imports no feature.
 *
 * @param services returns the service of a playground node, and nothing for any other node
 * @param kinds creates every kind of operation that a journal may contain
 * @param commands the commands that other features may run, by name
 */
public record ExtensionRegistry(
        Function<NodeEntry, Optional<HostService>> services,
        Function<Invocation, List<OperationKind>> kinds,
        Map<String, Supplier<LeafCommand>> commands) {
    /** A registry without any features. */
    public static final ExtensionRegistry EMPTY =
            new ExtensionRegistry(node -> Optional.empty(), invocation -> List.of(), Map.of());
}
