package io.raftkv.ctl.feature.doctor;

import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.ExitReason;
import io.raftkv.ctl.base.host.ServiceStatus;
import io.raftkv.ctl.cli.Invocation;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Determines why a node's service is down, and whether starting it can work. */
record ServiceCheck(Invocation invocation, NodeFacts node) {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);
    private static final Pattern LISTENER = Pattern.compile("(\\d+) (\\d+) (.+)");

    /** Matches an agent's configuration error, which begins with the offending file or variable. */
    private static final Pattern CONFIG_ERROR = Pattern.compile("(\\S+\\.ya?ml|\\S+:\\d+|RAFTKV_\\w+): .*");

    /** Begins the remedy of an agent whose ID or address was edited. The node's data is intact. */
    private static final String REVERT = "revert the configuration";

    Optional<DoctorFinding> evaluate(ServiceStatus status) {
        if (node.status().isUp() || !(status.isDown() || node.isRestarting())) {
            return Optional.empty();
        }
        String id = node.id();
        Optional<Matcher> listener = node.host()
                .flatMap(host -> host.fact("listener"))
                .map(LISTENER::matcher)
                .filter(Matcher::matches);
        if (listener.isPresent()) {
            Matcher other = listener.get();
            String kill = node.host().orElseThrow().byHand().apply("kill " + other.group(2));
            return Optional.of(DoctorFinding.failure(
                    "PORT_TAKEN",
                    id,
                    "port " + other.group(1) + " is used by another program: " + other.group(3) + ", process "
                            + other.group(2),
                    "the agent cannot start",
                    "stop that program: " + kill + "; then: raftkvctl node start " + id,
                    "ServiceDown"));
        }
        String evidence = describe(status)
                + node.exitMessage()
                        .map(exitReason -> "; the agent's last error: " + exitReason.cause())
                        .orElse("");
        Optional<String> remedy = node.exitMessage().flatMap(ExitReason::remedy);
        String replacement = "raftkvctl replace " + id;
        if (remedy.filter(text -> text.contains(replacement) && !text.startsWith(REVERT))
                        .isPresent()
                && !isSingleNode()
                && !exitedForLackOfSpace()) {
            return Optional.of(DoctorFinding.failure(
                    "SERVICE_DOWN",
                    id,
                    evidence,
                    "restarting will not help: the node's data must be replaced",
                    replacement,
                    "replace"));
        }
        NodeEntry entry = invocation.context().node(id).orElseThrow();
        Optional<String> prerequisite = startPrerequisite(entry);
        if (prerequisite.isPresent()) {
            return Optional.of(DoctorFinding.failure(
                    "SERVICE_DOWN",
                    id,
                    evidence,
                    "the cause must be fixed before the node can start",
                    prerequisite.get() + "; then: raftkvctl node start " + id,
                    "ServiceDown"));
        }
        return Optional.of(DoctorFinding.failure(
                        "SERVICE_DOWN",
                        id,
                        evidence,
                        node.exitMessage().isPresent() ? null : "the end of the agent's log may show why it exited",
                        remedy.orElse("raftkvctl node logs " + id) + "; then: raftkvctl node start " + id,
                        "ServiceDown")
                .withFix(
                        "start the service of " + id,
                        () -> invocation.hosts().service(entry).start(START_TIMEOUT)));
    }

    private String describe(ServiceStatus status) {
        if (!node.isRestarting()) {
            return "the service is down: " + status.detail();
        }
        return node.host().flatMap(host -> host.number("NRestarts")).orElse(0L) > 1
                ? "the service is in a crash loop"
                : "the agent exited, and systemd is restarting it";
    }

    /** Returns the manual action that is required before the service can start, if any. */
    private Optional<String> startPrerequisite(NodeEntry entry) {
        if (exitedForLackOfSpace()) {
            return Optional.of(
                    "free disk space on the node's host if it is still full, without deleting the node's own files");
        }
        if (node.exitMessage()
                .flatMap(ExitReason::remedy)
                .filter(text -> text.startsWith(REVERT))
                .isPresent()) {
            return Optional.of(REVERT + " on the node's host");
        }
        return node.host()
                .filter(host -> host.fact("LoadState").filter("masked"::equals).isPresent())
                .map(host -> "unmask the service: " + host.byHand().apply("systemctl unmask " + entry.serviceName()))
                .or(() -> node.exitMessage()
                        .filter(exitReason -> exitReason.remedy().isEmpty())
                        .map(exitReason -> CONFIG_ERROR.matcher(exitReason.cause()))
                        .filter(Matcher::matches)
                        .map(match -> "correct " + match.group(1) + " on the node's host"));
    }

    /** Uses the cause instead of the remedy, because agents before 1.3 advise replacing the node. */
    private boolean exitedForLackOfSpace() {
        return node.exitMessage()
                .filter(reason -> reason.cause().contains("No space left on device"))
                .isPresent();
    }

    /** Returns whether no other member has a copy of this node's data. */
    private boolean isSingleNode() {
        return invocation.context().nodes().size() < 2;
    }
}
