package io.raftkv.ctl.base.remedy;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The actions that resolve a problem, in order. {@link ActionKind} creates remedies, and {@link #lines} renders them.
 *
 * @param ifLost the alternative for hosts that will not return, which only the operator can know; may be {@code null}
 * @param options the lines that follow the actions, and are not needed to apply them
 * @param comment a shell comment for the last line, or an empty string
 */
public record Remedy(List<Action> actions, LostHosts ifLost, List<String> options, String comment) {
    public static final Remedy DOCTOR = ActionKind.INSPECT.run("raftkvctl doctor");

    /** The actions that apply if all of these nodes' hosts are permanently lost. */
    public record LostHosts(List<String> nodes, List<Action> actions) {}

    public static Remedy of(List<Action> actions) {
        return new Remedy(actions, null, List.of(), "");
    }

    /** Returns the way past an operation that cannot continue: abandon it, and diagnose what it has left behind. */
    public static Remedy abandonAndDiagnose(String operation) {
        return ActionKind.ABANDON.on(operation).then(DOCTOR);
    }

    /** Returns the action whose prerequisites decide whether the remedy can be applied now. */
    public Action first() {
        return actions.stream()
                .filter(action -> action.kind() != ActionKind.INSPECT)
                .findFirst()
                .orElse(actions.get(0));
    }

    public Remedy then(Remedy next) {
        return new Remedy(
                concat(actions, next.actions), next.ifLost, concat(next.options, options), next.comment + comment);
    }

    /** Puts an instruction or a condition before the first command. */
    public Remedy labeled(String instruction) {
        Action head = actions.get(0);
        Action labeled = new Action(head.kind(), head.target(), instruction, head.command());
        return new Remedy(
                Stream.concat(Stream.of(labeled), actions.stream().skip(1)).toList(), ifLost, options, comment);
    }

    public Remedy orIfLost(List<String> nodes, Remedy alternative) {
        return new Remedy(
                actions,
                new LostHosts(nodes, alternative.actions),
                concat(options, alternative.options),
                comment + alternative.comment);
    }

    /** Mentions another option, for a situation that the diagnosis cannot recognize. */
    public Remedy or(String option) {
        return new Remedy(actions, ifLost, concat(List.of(option), options), comment);
    }

    /** Mentions an option that has steps of its own. */
    public Remedy or(String condition, Remedy alternative) {
        return new Remedy(actions, ifLost, concat(lines(condition + ": ", alternative.actions), options), comment);
    }

    /** Adds an explanation as a shell comment, so that a command can still be pasted. */
    public Remedy comment(String explanation) {
        return new Remedy(actions, ifLost, options, comment + "   # " + explanation);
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

    /** Returns the remedy on one line, for JSON and logs. */
    public String text() {
        return String.join("; ", lines());
    }

    /** Returns the remedy for an error, with one step per line. */
    public String steps() {
        return String.join("\n", lines());
    }

    /** Returns one line for each step or option. */
    public List<String> lines() {
        List<String> lines = lines("", actions);
        if (ifLost != null) {
            String verb = ifLost.nodes.size() == 1 ? " is" : " are";
            lines.addAll(lines("if " + String.join(", ", ifLost.nodes) + verb + " permanently lost: ", ifLost.actions));
        }
        lines.addAll(options);
        lines.set(lines.size() - 1, lines.get(lines.size() - 1) + comment);
        return lines;
    }

    private static List<String> lines(String condition, List<Action> steps) {
        List<String> lines = new ArrayList<>();
        steps.forEach(step -> lines.add((lines.isEmpty() ? condition : "then: ") + step.text()));
        return lines;
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
