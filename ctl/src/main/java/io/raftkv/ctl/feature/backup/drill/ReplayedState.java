package io.raftkv.ctl.feature.backup.drill;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.OfflineAgentRunner;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.backup.TemporaryRestoreDirectory;
import io.raftkv.ctl.service.backup.UnrestorableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The output of {@code raftkv-agent offline hash}. The key count and state hash are computed from the keys and never
 * taken from a header.
 *
 * @param earlierHashes the state hashes by index; {@code null} without {@code --also-at}
 */
record ReplayedState(
        long index, long keyCount, String stateHash, List<SampledKey> sample, Map<Long, String> earlierHashes) {
    ReplayedState {
        sample = sample == null ? List.of() : List.copyOf(sample);
    }

    /** Replays an unpacked backup up to the index, and scans every key. */
    static ReplayedState at(
            OfflineAgentRunner offlineAgent, TemporaryRestoreDirectory place, long index, List<String> options)
            throws UnrestorableException {
        StringBuilder stdout = new StringBuilder();
        List<String> arguments = new ArrayList<>(List.of("hash", "-o", "json", "--at-index=" + index));
        arguments.addAll(options);
        arguments.addAll(
                List.of("--work-dir=" + place.path(), "--", place.data().toString()));
        try {
            offlineAgent.run(arguments, line -> stdout.append(line).append('\n'));
            return Json.mapper().readValue(stdout.toString(), ReplayedState.class);
        } catch (JsonProcessingException e) {
            throw new CtlException(
                    ExitCode.FAILURE,
                    "raftkv-agent did not return JSON",
                    "check that the CLI and the agent have the same version: raftkv-agent --version",
                    e);
        } catch (CtlException e) {
            place.requireUninterrupted();
            boolean missing = e.exitCode() == ExitCode.NOT_FOUND && !(e instanceof HostException);
            if (e.exitCode() == ExitCode.DAMAGED || missing) {
                throw new UnrestorableException(e.getMessage());
            }
            throw e;
        }
    }
}
