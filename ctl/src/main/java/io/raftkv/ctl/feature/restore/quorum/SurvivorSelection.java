package io.raftkv.ctl.feature.restore.quorum;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.feature.restore.epoch.Survivor;
import io.raftkv.ctl.feature.restore.epoch.SurvivorHealth;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The survivor that is selected for a quorum recovery.
 *
 * @param remarks the consequences of the selection and other notes for the operator
 */
record SurvivorSelection(Survivor chosen, List<String> remarks) {
    /** Orders by newest data, then by least corruption, then by name so that the selection is deterministic. */
    private static final Comparator<Survivor> ORDER =
            Survivor.BY_LOG_POSITION.reversed().thenComparing(Survivor::health).thenComparing(Survivor::node);

    public SurvivorSelection {
        remarks = List.copyOf(remarks);
    }

    /**
     * Selects the usable survivor with the newest data.
     *
     * @param requested the operator's choice, which overrides the comparison
     * @param restore the commands that restore the latest backup
     * @throws CtlException if no survivor is usable, or the requested one is not
     */
    public static SurvivorSelection select(List<Survivor> survivors, Optional<String> requested, String restore) {
        List<Survivor> usable =
                survivors.stream().filter(Survivor::isUsable).sorted(ORDER).toList();
        Survivor chosen = requested
                .map(node -> named(node, survivors))
                .or(() -> usable.stream().findFirst())
                .orElseThrow(() -> noneUsable(survivors, restore));
        List<String> remarks = new ArrayList<>();
        if (chosen.health() == SurvivorHealth.DEGRADED) {
            remarks.add(chosen.node() + " has corrupt data, but the recovery does not need the affected part: "
                    + chosen.problem());
        }
        for (Survivor other : survivors) {
            if (!other.equals(chosen)) {
                remark(chosen, other).ifPresent(remarks::add);
            }
        }
        return new SurvivorSelection(chosen, remarks);
    }

    private static Survivor named(String node, List<Survivor> survivors) {
        Survivor named = survivors.stream()
                .filter(each -> each.node().equals(node))
                .findFirst()
                .orElseThrow(() -> CtlException.notFound(
                        "--use: " + node + " is not a survivor",
                        "survivors: " + survivors.stream().map(Survivor::node).collect(Collectors.joining(", "))));
        if (!named.isUsable()) {
            throw new CtlException(
                    ExitCode.DAMAGED,
                    "--use: the cluster cannot be recovered from " + node + ": " + named.problem(),
                    "omit --use to select the best survivor automatically");
        }
        return named;
    }

    private static CtlException noneUsable(List<Survivor> survivors, String restore) {
        return new CtlException(
                ExitCode.DAMAGED,
                "the cluster cannot be recovered from any survivor: "
                        + survivors.stream()
                                .map(each -> each.node() + ": " + each.problem())
                                .collect(Collectors.joining("; ")),
                "restore a backup: " + restore);
    }

    private static Optional<String> remark(Survivor chosen, Survivor other) {
        boolean ahead = other.hasNewerDataThan(chosen);
        if (!other.isUsable()) {
            return Optional.of(other.node() + " is not used: " + other.problem()
                    + (ahead
                            ? ". It had newer data, up to " + other.describePosition()
                                    + ": data stored only on that node will be lost"
                            : ". It had nothing that " + chosen.node() + " lacks"));
        }
        if (ahead) {
            return Optional.of(other.node() + " has newer data, up to " + other.describePosition()
                    + ": data stored only on that node will be lost");
        }
        return Survivor.BY_LOG_POSITION.compare(chosen, other) == 0
                ? Optional.of(other.node() + " has exactly the same data")
                : Optional.empty();
    }
}
