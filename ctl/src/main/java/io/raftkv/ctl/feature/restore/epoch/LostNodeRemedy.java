package io.raftkv.ctl.feature.restore.epoch;

import static io.raftkv.ctl.base.remedy.ActionKind.ABANDON;

import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.StepPhase;
import io.raftkv.ctl.base.journal.StepState;
import io.raftkv.ctl.base.remedy.Remedy;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Advises how to reach a healthy cluster after a host is lost during a restore or recovery. Starting over is advised
 * only if no remaining node can have writes that the new epoch acknowledged.
 *
 * @param nodes the operation's nodes, beginning with the bootstrap node; untrusted, and never printed
 * @param lost the IDs of the lost nodes
 */
public record LostNodeRemedy(Operation operation, List<String> nodes, List<String> lost) {
    /**
     * Returns the advice, or empty if the operation does not use the lost nodes.
     *
     * @param startOver the command that repeats the operation without the lost nodes
     */
    public Optional<Remedy> advise(Remedy startOver) {
        if (lost.stream().noneMatch(nodes::contains)) {
            return Optional.empty();
        }
        Remedy diagnose = Remedy.abandonAndDiagnose(operation.id());
        if (remainingStarts().anyMatch(step -> step.progress() == StepPhase.DONE)) {
            return Optional.of(diagnose);
        }
        if (remainingStarts().anyMatch(StepState::isBegun)) {
            return Optional.of(withLostWrites(diagnose.or("if no node has the new epoch's data: " + startOver.text())));
        }
        return Optional.of(withLostWrites(ABANDON.on(operation.id()).then(startOver)));
    }

    /** Adds a warning if the bootstrap node is lost, and may have served clients. */
    private Remedy withLostWrites(Remedy remedy) {
        return lost.contains(nodes.get(0)) && startOf(nodes.get(0)).anyMatch(StepState::isBegun)
                ? remedy.comment("LOST: any writes that the bootstrap node has acknowledged since it started")
                : remedy;
    }

    private Stream<StepState> remainingStarts() {
        return nodes.stream().filter(node -> !lost.contains(node)).flatMap(this::startOf);
    }

    /** Finds the step by its name, which never changes after a release. */
    private Stream<StepState> startOf(String node) {
        return operation.steps().stream()
                .filter(step -> step.name().startsWith("start " + node + ":")
                        || step.name().startsWith("start " + node + " "));
    }
}
