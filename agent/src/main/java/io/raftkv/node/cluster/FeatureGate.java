package io.raftkv.node.cluster;

import io.raftkv.api.ApiException;
import io.raftkv.command.Command;
import io.raftkv.node.write.CommandSubmitter;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Enables a {@link GatedFeature} once all members support it. The check and the first entry in the new format run on the
 * {@link LeaderExecutor} thread, as joins do, so that no older agent can join between them.
 */
public record FeatureGate(
        MemberRecordCache members,
        MembershipWriter changes,
        CommandSubmitter writer,
        OperationLeaseService leases,
        LeaderExecutor executor,
        ServingGate gate) {
    /** Returns an error if a member is too old. A follower must not forward the request to such a leader. */
    public Optional<ApiException> rejection(GatedFeature feature) {
        return feature.rejection(members);
    }

    /**
     * Proposes the command that enables a feature. Fails while an operation holds the lease, because it might be a downgrade.
     *
     * @param isNeeded checked once the leader has applied all earlier entries
     * @return whether the command was proposed
     */
    public CompletableFuture<Boolean> enable(GatedFeature feature, Command command, BooleanSupplier isNeeded) {
        return executor.submitAsLeader(gate, changes, () -> {
            if (!isNeeded.getAsBoolean()) {
                return false;
            }
            requireSupport(feature);
            leases.require(OptionalLong.empty());
            writer.submitAndWait(command);
            return true;
        });
    }

    /** Throws the {@link #rejection}, if there is one. */
    public void requireSupport(GatedFeature feature) {
        rejection(feature).ifPresent(rejection -> {
            throw rejection;
        });
    }
}
