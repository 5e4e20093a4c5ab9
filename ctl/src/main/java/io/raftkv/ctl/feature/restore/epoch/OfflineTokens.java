package io.raftkv.ctl.feature.restore.epoch;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.access.TokensResponse;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.host.OfflineAgentRunner;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The tokens in a data directory that no agent is using, accessed with {@code raftkv-agent offline tokens}.
 *
 * @param node the node on whose host the directory is, or {@code null} for this machine
 */
public record OfflineTokens(Invocation invocation, String node, Path directory) {
    /** @param complete false if corruption hides the end of the log */
    public record Export(String json, TokensResponse list, boolean complete) {}

    /** Returns the tokens, or empty if reading fails or stalls, or if the agent is older than 2.0. */
    public Optional<Export> read() {
        return ReplacedRevisions.tryRead(() -> {
            StringBuilder json = new StringBuilder();
            ExitCode code = agent().exitWithParent()
                    .run(List.of("tokens", "-o", "json", "--", directory.toString()), json::append)
                    .exitCode();
            TokensResponse list = Json.mapper().readValue(json.toString(), TokensResponse.class);
            return new Export(json.toString(), list, code == ExitCode.OK);
        });
    }

    /**
     * Makes the directory's next epoch use the tokens of the newest copy, unless the directory itself is newer.
     *
     * @return whether every copy was read, and one of them is from the same cluster and no older than the directory
     */
    public boolean importNewest(List<OfflineTokens> copies) {
        List<Export> exports = Parallel.map(copies, OfflineTokens::read).stream()
                .flatMap(Optional::stream)
                .toList();
        if (exports.isEmpty()) {
            return false;
        }
        String lines = exports.stream().map(Export::json).collect(Collectors.joining("\n"));
        StringBuilder json = new StringBuilder();
        try {
            // There is no time limit, because an abandoned command would keep the directory locked.
            agent().run(
                            List.of("tokens", "--import", "-o", "json", "--", directory.toString()),
                            input -> input.write(lines.getBytes(StandardCharsets.UTF_8)),
                            json::append);
            return Json.mapper().readTree(json.toString()).path("preserved").asBoolean()
                    && exports.stream().filter(Export::complete).count() == copies.size();
        } catch (CtlException | IOException failed) {
            return false;
        }
    }

    private OfflineAgentRunner agent() {
        return node == null
                ? invocation.hosts().localOfflineAgent()
                : invocation.hosts().offlineAgent(invocation.node(node));
    }
}
