package io.raftkv.ctl.feature.playground;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.AgentInstaller;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.HostCommand;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.host.LogQuery;
import io.raftkv.ctl.base.host.NodeFileAccess;
import io.raftkv.ctl.base.host.ServiceState;
import io.raftkv.ctl.base.host.ServiceStatus;
import io.raftkv.ctl.base.host.StartGuard;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Presents a playground node as a service, so that any operation on services can be practiced on a playground. */
public final class PlaygroundHostService implements HostService {
    private final Playground playground;
    private final PlaygroundNode node;

    private PlaygroundHostService(Playground playground, PlaygroundNode node) {
        this.playground = playground;
        this.node = node;
    }

    /** @return the service, or empty if the node is not part of a playground */
    public static Optional<HostService> of(NodeEntry entry) {
        Optional<Path> data = entry.isLocal() ? entry.dataDir() : Optional.empty();
        if (data.isEmpty()) {
            return Optional.empty();
        }
        try {
            Optional<Playground> owner = Playground.findByDataDirectory(data.get());
            return owner.flatMap(playground -> playground.nodes().stream()
                    .filter(node -> node.id().equals(entry.id()))
                    .findFirst()
                    .map(node -> new PlaygroundHostService(playground, node)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void start(Duration timeout) {
        try {
            playground.start(node);
            new ReadinessWaiter(playground, timeout).awaitResponse(node);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops the node using the playground's fixed timeout, and then kills it, as systemd would. */
    @Override
    public void stop(Duration timeout) {
        try {
            playground.stop(List.of(node));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CtlException(ExitCode.INTERRUPTED, "interrupted while " + node.id() + " was stopping", null, e);
        }
    }

    @Override
    public ServiceStatus status() {
        try {
            Optional<Long> pid = new AgentProcess(playground.filesOf(node)).pid();
            return switch (playground.stateOf(node)) {
                case RUNNING -> new ServiceStatus(ServiceState.RUNNING, pid, "a process of " + owner());
                case PAUSED -> new ServiceStatus(ServiceState.PAUSED, pid, "stopped by a signal");
                case DOWN -> new ServiceStatus(ServiceState.STOPPED, Optional.empty(), "no process");
            };
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Optional<StartGuard> startGuard() {
        try {
            return playground.filesOf(node).startGuard();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void setStartGuard(StartGuard guard) {
        try {
            playground.filesOf(node).setStartGuard(guard);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void liftStartGuard() {
        try {
            playground.filesOf(node).liftStartGuard();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String owner() {
        return "playground " + playground.name();
    }

    @Override
    public Path configDirectory() {
        return playground.filesOf(node).path();
    }

    @Override
    public AgentInstaller software() {
        return new PlaygroundAgentInstaller(playground, node);
    }

    @Override
    public NodeFileAccess files() {
        return NodeFileAccess.LOCAL;
    }

    @Override
    public void log(LogQuery query, Consumer<String> lines) {
        new AgentLog(node.id(), playground.filesOf(node).log()).read(query, lines);
    }

    /** Reads a playground agent's log file. */
    record AgentLog(String nodeId, Path file) {
        /**
         * Reads the matching lines. A line without a timestamp, such as part of a stack trace, belongs to the preceding
         * line.
         */
        void read(LogQuery query, Consumer<String> lines) {
            Optional<Instant> oldest = query.since().map(age -> Instant.now().minus(age));
            boolean[] recent = {oldest.isEmpty()};
            Optional<Instant> end = query.until().map(age -> Instant.now().minus(age));
            boolean[] pastEnd = {false};
            List<String> arguments = new ArrayList<>(List.of("tail", "--lines=" + query.linesMax()));
            if (query.follow()) {
                arguments.add("--follow=name");
            }
            arguments.addAll(List.of("--", file.toString()));
            HostCommand command = HostCommand.of(arguments.toArray(new String[0]));
            Host.local(nodeId).read(query.follow() ? command.withTimeout(HostCommand.NO_LIMIT) : command, line -> {
                recent[0] = recent[0] || isNotBefore(line, oldest.orElseThrow());
                pastEnd[0] = pastEnd[0] || (end.isPresent() && isNotBefore(line, end.get()));
                if (recent[0] && !pastEnd[0]) {
                    lines.accept(line);
                }
            });
        }

        private static boolean isNotBefore(String line, Instant oldest) {
            int end = line.indexOf(' ');
            if (end < 0) {
                return false;
            }
            try {
                return !OffsetDateTime.parse(line.substring(0, end)).toInstant().isBefore(oldest);
            } catch (DateTimeException noTimestamp) {
                return false;
            }
        }
    }
}
