package io.raftkv.ctl.feature.restore;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.OfflineAgentRunner;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What the agent's own program says of a stopped node's data, and does with it. */
final class StoppedMember {
    private final String node;
    private final OfflineAgentRunner agent;
    private final String directory;

    /** On the machine of this node. */
    StoppedMember(Invocation invocation, NodeEntry entry) {
        this.node = entry.id();
        this.directory = entry.dataDirectory().toString();
        this.agent = invocation.hosts().offlineAgent(entry).asOwnerOf(directory);
    }

    private record CommandOutput(ExitCode exitCode, JsonNode json) {}

    /**
     * Reads every byte that the member needs, which can take long.
     *
     * @return empty when there is no data of a member
     * @throws CtlException {@link ExitCode#LOCKED} while an agent uses it
     */
    public Optional<Survivor> read() {
        Optional<JsonNode> inspection = inspect();
        if (inspection.isEmpty()) {
            return Optional.empty();
        }
        JsonNode report = inspection.get();
        String start = report.path("start").asText("ok");
        String fenced = report.path("fenced").asText("");
        if (!start.equals("ok")) {
            return Optional.of(survivor(report, SurvivorHealth.UNUSABLE, "its agent would fail to start: " + start));
        }
        if (!fenced.isEmpty()) {
            return Optional.of(survivor(report, SurvivorHealth.UNUSABLE, "it is " + fenced));
        }
        CommandOutput check = run("check");
        return Optional.of(
                switch (check.exitCode()) {
                    case OK -> survivor(report, SurvivorHealth.WHOLE, null);
                    case UNHEALTHY -> survivor(report, SurvivorHealth.DEGRADED, firstFinding(check.json(), "WARNING"));
                    default -> survivor(report, SurvivorHealth.UNUSABLE, firstFinding(check.json(), "DAMAGE"));
                });
    }

    /** The epoch that it belongs to; 0 when there is no data of a member. */
    public long epoch() {
        return inspect().map(report -> report.path("epoch").asLong()).orElse(0L);
    }

    /** @return empty if the directory never held a member's data, or has been emptied since */
    private Optional<JsonNode> inspect() {
        try {
            JsonNode report = run("inspect").json();
            boolean notMember =
                    !report.hasNonNull("epoch") && report.path("start").asText().equals("ok");
            return notMember ? Optional.empty() : Optional.of(report);
        } catch (CtlException e) {
            // A host without the agent's program says nothing of its data.
            if (e.exitCode() == ExitCode.NOT_FOUND && !(e instanceof HostException)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private Survivor survivor(JsonNode report, SurvivorHealth health, String problem) {
        List<KnownMember> members = new ArrayList<>();
        for (JsonNode member : report.path("members")) {
            members.add(new KnownMember(
                    member.path("self").asBoolean() ? node : member.path("name").asText(),
                    member.path("suffrage").asText().equals("Voter")));
        }
        return new Survivor(
                node,
                report.path("cluster_id").asText(null),
                report.path("epoch").asLong(),
                extent(report),
                health,
                report.path("superseded_by").asLong(),
                problem,
                members);
    }

    private static SurvivorLogExtent extent(JsonNode report) {
        JsonNode log = report.path("wal");
        long term = log.path("last_term").asLong();
        long index = log.path("last_index").asLong();
        long committed = 0;
        for (JsonNode snapshot : report.path("snapshots")) {
            if (!snapshot.path("chosen").asBoolean()) {
                continue;
            }
            committed = snapshot.path("index").asLong();
            // A log that was cut at a snapshot has no entry of its own yet that could tell the term.
            if (committed >= index) {
                term = snapshot.path("term").asLong();
                index = committed;
            }
        }
        JsonNode keys = report.path("state").path("key_count");
        return new SurvivorLogExtent(
                term,
                index,
                log.path("last_stamp").asText(null),
                committed,
                keys.isNumber() ? Long.valueOf(keys.asLong()) : null);
    }

    private static String firstFinding(JsonNode check, String severity) {
        for (JsonNode finding : check.path("findings")) {
            if (finding.path("severity").asText().equals(severity)) {
                return finding.path("file").asText() + ": "
                        + finding.path("problem").asText();
            }
        }
        return "its data is corrupt";
    }

    /**
     * Makes it the only voter of a new epoch; does nothing if it already is. The program ends with this process, even
     * if that is killed: otherwise an abort could find nothing to roll back, and the new epoch would be opened after
     * it.
     */
    public void recover(String clusterId) {
        run(agent.exitWithParent(), "recover", "--accept-data-loss=" + clusterId);
    }

    /** Undoes that, as long as the agent was not started on it since. */
    public void rollBack() {
        run("recover", "--take-back");
    }

    private CommandOutput run(String... command) {
        return run(agent, command);
    }

    private CommandOutput run(OfflineAgentRunner runner, String... command) {
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.addAll(List.of("-o", "json", "--", directory));
        StringBuilder text = new StringBuilder();
        ExitCode exitCode =
                runner.run(arguments, line -> text.append(line).append('\n')).exitCode();
        try {
            return new CommandOutput(exitCode, Json.mapper().readTree(text.toString()));
        } catch (JsonProcessingException e) {
            throw new CtlException(
                    ExitCode.FAILURE,
                    node + ": raftkv-agent on that host did not return JSON: "
                            + text.toString().strip(),
                    "check that the CLI and the agent have the same version: raftkv-agent --version",
                    e);
        }
    }
}
