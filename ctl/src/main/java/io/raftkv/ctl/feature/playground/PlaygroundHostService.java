package io.raftkv.ctl.feature.playground;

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
import io.raftkv.ctl.base.output.UncheckedIo;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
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
        return entry.dataDir()
                .filter(data -> entry.isLocal())
                .flatMap(data -> UncheckedIo.get(() -> Playground.findByDataDirectory(data)))
                .flatMap(playground -> playground.nodes().stream()
                        .filter(node -> node.id().equals(entry.id()))
                        .findFirst()
                        .map(node -> new PlaygroundHostService(playground, node)));
    }

    @Override
    public void start(Duration timeout) {
        UncheckedIo.run(() -> {
            playground.start(node);
            new ReadinessWaiter(playground, timeout).awaitResponse(node);
        });
    }

    /** Stops the node using the playground's fixed timeout, and then kills it, as systemd would. */
    @Override
    public void stop(Duration timeout) {
        UncheckedIo.run(() -> playground.stop(List.of(node)));
    }

    @Override
    public ServiceStatus status() {
        Optional<Long> pid = UncheckedIo.get(new AgentProcess(playground.filesOf(node))::pid);
        return switch (UncheckedIo.get(() -> playground.stateOf(node))) {
            case RUNNING ->
                new ServiceStatus(ServiceState.RUNNING, pid, "a process of playground " + playground.name());
            case PAUSED -> new ServiceStatus(ServiceState.PAUSED, pid, "stopped by a signal");
            case DOWN -> new ServiceStatus(ServiceState.STOPPED, Optional.empty(), "no process");
        };
    }

    @Override
    public Optional<StartGuard> startGuard() {
        return UncheckedIo.get(playground.filesOf(node)::startGuard);
    }

    @Override
    public void setStartGuard(StartGuard guard) {
        UncheckedIo.run(() -> playground.filesOf(node).setStartGuard(guard));
    }

    @Override
    public void liftStartGuard() {
        UncheckedIo.run(playground.filesOf(node)::liftStartGuard);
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
            HostCommand command = HostCommand.of("tail", "--lines=" + query.linesMax())
                    .append(query.follow() ? List.of("--follow=name") : List.of())
                    .append(List.of("--", file.toString()));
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
