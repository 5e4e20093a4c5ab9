package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.journal.OperationKind;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The extensions that features provide to the command framework, which imports no feature.
 *
 * @param services returns the service of a playground node, and nothing for any other node
 * @param kinds creates every kind of operation that a journal may contain
 * @param commands the commands that other features may run; {@code null} in {@link #EMPTY}
 */
public record ExtensionRegistry(
        Function<NodeEntry, Optional<HostService>> services,
        Function<Invocation, List<OperationKind<?>>> kinds,
        NestedCommands commands) {
    /** A registry without any features. */
    public static final ExtensionRegistry EMPTY =
            new ExtensionRegistry(node -> Optional.empty(), invocation -> List.of(), null);
}
