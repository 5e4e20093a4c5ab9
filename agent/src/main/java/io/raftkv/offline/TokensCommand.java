package io.raftkv.offline;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.AgentExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.access.TokenApi;
import io.raftkv.command.StateHeader;
import io.raftkv.disk.AtomicFile;
import io.raftkv.node.bootstrap.DataDirectoryReport;
import io.raftkv.node.token.ReplicatedTokenStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements the hidden {@code raftkv-agent offline tokens} command, with which a restore or recovery passes the token
 * hashes of the data that it replaces to the next epoch. See {@code agent/docs/formats/access.md}.
 */
@Command(name = "tokens", hidden = true, description = "Export or import the token hashes of a stopped node.")
final class TokensCommand extends OfflineSubcommand {
    /** The term precedes the revision, because a deposed leader may have a longer log that was never committed. */
    private static final Comparator<JsonNode> BY_POSITION =
            by("epoch").thenComparing(by("term")).thenComparing(by("revision"));

    @Option(names = "--import", description = "Adopt the newest export on standard input, unless DATA_DIR is newer.")
    private boolean importing;

    @Parameters(paramLabel = "DATA_DIR", description = "Data directory of a stopped node.")
    private Path directory;

    /** @param preserved whether the next epoch gets its tokens from a copy that is no older than the directory */
    private record Imported(boolean preserved) {}

    @Override
    AgentExitCode run() throws IOException {
        try (LockedDataDirectory stopped = LockedDataDirectory.openForReading(disk, directory)) {
            DataDirectoryReport report = stopped.inspectWithoutDigests(disk);
            String cluster = report.clusterId().map(Object::toString).orElse("unknown");
            // A directory that was restored but never started does not have its tokens in the log yet.
            AtomicFile file = new AtomicFile(disk, directory.resolve(TokenApi.PRESERVED_TOKENS_FILE));
            JsonNode pending = Json.mapper().readTree(file.readWithoutSync().orElse(new byte[0]));
            boolean isPending = pending.path("cluster_id").asText().equals(cluster);
            JsonNode own = isPending ? pending : replay(report, cluster);
            if (importing) {
                boolean preserved = importNewest(own, file) || isPending;
                String source = preserved ? "from the newest copy" : "from this directory; no later copy was read";
                print("TokenImport", new Imported(preserved), new TextOutputBuilder().field("tokens", source));
            } else {
                printLine(
                        "Tokens",
                        own,
                        new TextOutputBuilder()
                                .field("tokens", own.path("tokens").size()));
            }
            return report.log().stream().allMatch(log -> log.verdict().usable())
                    ? AgentExitCode.OK
                    : AgentExitCode.DAMAGED;
        }
    }

    private JsonNode replay(DataDirectoryReport report, String cluster) throws IOException {
        ReplicatedTokenStore store = new ReplicatedTokenStore(null, cluster, Optional::empty);
        ReplayedMemberRecords replayed = ReplayedMemberRecords.of(disk, report, store::load);
        StateHeader header =
                replayed.state().orElseThrow(() -> RebuiltState.corruptionError(report, replayed.problem()));
        ObjectNode list = Json.mapper().valueToTree(store.list(header.revision(), true));
        return list.put("epoch", header.epoch()).put("term", header.applied().term());
    }

    /** @param own lacks the epoch and term if a running node reported it */
    private boolean importNewest(JsonNode own, AtomicFile file) throws IOException {
        List<JsonNode> copies = Json.mapper()
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(System.in)
                .readAll();
        Optional<JsonNode> newest = copies.stream()
                .filter(copy -> copy.has("epoch") && copy.path("cluster_id").equals(own.path("cluster_id")))
                .max(BY_POSITION)
                .filter(copy -> (own.has("epoch") ? BY_POSITION : by("revision")).compare(copy, own) >= 0);
        if (newest.isPresent()) {
            file.write(Json.bytes(newest.get()));
            Files.setAttribute(
                    file.path(), "unix:uid", Files.getAttribute(directory, "unix:uid"), LinkOption.NOFOLLOW_LINKS);
        }
        return newest.isPresent();
    }

    private static Comparator<JsonNode> by(String field) {
        return Comparator.comparingLong(list -> list.path(field).asLong());
    }
}
