package io.raftkv.node.cluster;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.CommandResult;
import io.raftkv.node.bootstrap.AgentFormats;
import io.raftkv.node.write.CommandSubmitter;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Enables the Consul API, which prevents a downgrade to a version without it. Like {@link TtlFeatureGate}, it runs on
 * the {@link LeaderExecutor} thread, so that no older agent can join after the version check.
 */
public record ConsulFeatureGate(
        MemberRecordCache members,
        MembershipWriter changes,
        CommandSubmitter writer,
        OperationLeaseService leases,
        LeaderExecutor executor,
        ServingGate gate) {
    public static ApiException notEnabled() {
        return new ApiException(
                ErrorCode.NOT_SUPPORTED,
                "the Consul API and key flags are not enabled on this cluster. Remedy: raftkvctl consul enable");
    }

    /** @throws ApiException if a member is too old. A follower must not forward the request to such a leader */
    public CompletableFuture<CommandResult> enable(Bytes datacenter) {
        requireCurrentMembers();
        return executor.submitAsLeader(gate, changes, () -> {
            requireCurrentMembers();
            leases.require(OptionalLong.empty()); // a running operation might be a downgrade
            return writer.submitAndWait(new Command.EnableConsul(datacenter));
        });
    }

    private void requireCurrentMembers() {
        List<String> outdated = FormatCompatibilityChecker.incompatibleMembers(AgentFormats.WITH_CONSUL, members);
        if (!outdated.isEmpty()) {
            throw new ApiException(
                    ErrorCode.NOT_SUPPORTED,
                    "the agent on " + String.join(", ", outdated)
                            + " is too old for the Consul API. Remedy: upgrade it (raftkvctl runbook show upgrade)");
        }
    }
}
