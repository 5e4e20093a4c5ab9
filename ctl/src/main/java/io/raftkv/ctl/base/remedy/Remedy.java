package io.raftkv.ctl.base.remedy;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The actions that resolve a problem, in order. {@link ActionKind} creates remedies, and {@link #text} renders them.
 *
 * @param ifLost the alternative for hosts that will not return, which only the operator can know; may be {@code null}
 * @param remark text that follows the actions and is not needed to apply them
 */
public record Remedy(List<Action> actions, LostHosts ifLost, String remark) {
    public static final Remedy DOCTOR = ActionKind.INSPECT.run("raftkvctl doctor");

    /** The actions that apply if all of these nodes' hosts are permanently lost. */
    public record LostHosts(List<String> nodes, List<Action> actions) {}

    /** Returns the action whose prerequisites decide whether the remedy can be applied now. */
    public Action first() {
        return actions.stream()
                .filter(action -> action.kind() != ActionKind.INSPECT)
                .findFirst()
                .orElse(actions.get(0));
    }

    public Remedy then(Remedy next) {
        return new Remedy(
                Stream.concat(actions.stream(), next.actions.stream()).toList(), next.ifLost, next.remark + remark);
    }

    /** Puts an instruction or a condition before the first command. */
    public Remedy labeled(String instruction) {
        Action head = actions.get(0);
        Action labeled = new Action(head.kind(), head.target(), instruction, head.command());
        return new Remedy(
                Stream.concat(Stream.of(labeled), actions.stream().skip(1)).toList(), ifLost, remark);
    }

    public Remedy orIfLost(List<String> nodes, Remedy alternative) {
        return new Remedy(actions, new LostHosts(nodes, alternative.actions), remark + alternative.remark);
    }

    /** Mentions another option, for a situation that the diagnosis cannot recognize. */
    public Remedy or(String option) {
        return new Remedy(actions, ifLost, "; " + option + remark);
    }

    /** Adds an explanation as a shell comment, so that a command can still be pasted. */
    public Remedy comment(String explanation) {
        return new Remedy(actions, ifLost, remark + "   # " + explanation);
    }

    /** Returns the form for an operator who cannot run commands on the hosts, as with containers. */
    public Remedy withoutHostAccess() {
        String manual = switch (first().kind()) {
            case REBUILD -> "rebuild the node manually (see the replace or containers runbook)";
            case ROLLING -> "make the change manually, on one node at a time";
            case LOGS -> "read the agent's log on the node's host or in its container";
            default -> "do this on the node's host or in its container";
        };
        return labeled(manual + "; or, with SSH access");
    }

    /** Returns whether the containers runbook has an equivalent for any of the actions. */
    public boolean assumesHosts() {
        return Stream.concat(actions.stream(), ifLost == null ? Stream.empty() : ifLost.actions.stream())
                .anyMatch(action -> action.kind().assumesHosts());
    }

    public String text() {
        String alternative = ifLost == null
                ? ""
                : "; if " + String.join(", ", ifLost.nodes) + (ifLost.nodes.size() == 1 ? " is" : " are")
                        + " permanently lost: " + text(ifLost.actions);
        return text(actions) + alternative + remark;
    }

    private static String text(List<Action> steps) {
        return steps.stream().map(Action::text).collect(Collectors.joining("; then: "));
    }
}
