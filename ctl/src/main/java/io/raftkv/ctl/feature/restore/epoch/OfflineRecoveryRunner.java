package io.raftkv.ctl.feature.restore.epoch;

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

/** Inspects and recovers a stopped node's data by running the agent binary's offline commands. */
public final class OfflineRecoveryRunner {
    private final String node;
    private final OfflineAgentRunner agent;
    private final String directory;

    /** Creates an instance that runs commands on the node's host. */
    public OfflineRecoveryRunner(Invocation invocation, NodeEntry entry) {
        this(invocation, entry, entry.dataDirectory().toString());
    }

    /** Creates an instance for another directory on that host, such as data that was set aside. */
    public OfflineRecoveryRunner(Invocation invocation, NodeEntry entry, String directory) {
        this.node = entry.id();
        this.directory = directory;
        this.agent = invocation.hosts().offlineAgent(entry).asOwnerOf(directory);
    }

    private record CommandOutput(ExitCode exitCode, JsonNode json) {}

    /**
     * Reads and verifies all data that the member needs, which can be slow.
     *
     * @param acceptsSuperseded whether a member that only a higher epoch has fenced is usable
     * @return empty if there is no member data
     * @throws CtlException {@link ExitCode#LOCKED} if an agent is using the directory
     */
    public Optional<Survivor> read(boolean acceptsSuperseded) {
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
        if (!fenced.isEmpty() && !(acceptsSuperseded && report.hasNonNull("superseded_by"))) {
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

    /** Reads the member's log position without verifying its data. Only a fenced member is reported as unusable. */
    public Optional<Survivor> readPosition() {
        return inspect()
                .map(report -> report.hasNonNull("fenced") && !report.hasNonNull("superseded_by")
                        ? survivor(
                                report,
                                SurvivorHealth.UNUSABLE,
                                "it is " + report.path("fenced").asText())
                        : survivor(report, SurvivorHealth.WHOLE, null));
    }

    /** Returns the member's epoch, or 0 if there is no member data. */
    public long epoch() {
        return inspect().map(report -> report.path("epoch").asLong()).orElse(0L);
    }

    /** Returns the revision at the end of the log, or 0 if the state cannot be rebuilt. */
    long revision() {
        return run(agent.exitWithParent(), "inspect")
                .json()
                .path("state")
                .path("revision")
                .asLong();
    }

    /**
     * Inspects the directory.
     *
     * @return empty if it never held a member's data or has been emptied
     */
    private Optional<JsonNode> inspect() {
        try {
            JsonNode report = run("inspect").json();
            boolean notMember =
                    !report.hasNonNull("epoch") && report.path("start").asText().equals("ok");
            return notMember ? Optional.empty() : Optional.of(report);
        } catch (CtlException e) {
            // A missing agent binary does not imply that the data is missing.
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
                Math.max(
                        report.path("superseded_by").asLong(),
                        report.path("higher_epoch").asLong()),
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
            // A log that was truncated at a snapshot has no entry yet to provide the term.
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
     * Makes the member the only voter of a new epoch, unless it already is. The agent command exits with this process,
     * even after a kill. Otherwise, an abort could find nothing to roll back, and the epoch would be opened afterward.
     *
     * @param abandonedEpoch a higher epoch that the new one must exceed, or {@code null}
     */
    public void recover(String clusterId, Long abandonedEpoch) {
        List<String> command = new ArrayList<>(List.of("recover", "--accept-data-loss=" + clusterId));
        Optional.ofNullable(abandonedEpoch).ifPresent(epoch -> command.add("--abandon-epoch=" + epoch));
        run(agent.exitWithParent(), command.toArray(String[]::new));
    }

    /** Undoes {@link #recover}, provided that the agent has not been started since. */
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
