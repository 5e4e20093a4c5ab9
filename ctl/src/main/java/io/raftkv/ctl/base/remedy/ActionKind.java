package io.raftkv.ctl.base.remedy;

import static io.raftkv.ctl.base.remedy.Prerequisite.ALL_MEMBERS;
import static io.raftkv.ctl.base.remedy.Prerequisite.HOST_ACCESS;
import static io.raftkv.ctl.base.remedy.Prerequisite.LEADER;
import static io.raftkv.ctl.base.remedy.Prerequisite.NO_OPERATION;

import com.fasterxml.jackson.annotation.JsonValue;
import io.raftkv.util.ShellCommand;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The kinds of {@link Action}, with their commands and prerequisites. The names appear in JSON. */
public enum ActionKind {
    /** Shows more information, and changes nothing. */
    INSPECT(null),
    WAIT(null),
    /** A raftkvctl command without prerequisites. */
    COMMAND(null),
    /** A repair that needs no access to a node's host. */
    MANUAL(null),
    /** Brings back a host that does not respond. */
    CHECK_HOST(null),
    CHECK_NETWORK(null),
    REPAIR_HOST(null),
    FREE_SPACE(null),
    FIX_CONFIG(null),
    /** Stops and disables an agent that is not a member. */
    STOP_SERVICE(null),
    SYNC_CONTEXT(null),
    LOGS("node logs %s", HOST_ACCESS),
    START("node start %s", HOST_ACCESS),
    STOP("node stop %s", HOST_ACCESS),
    RESTART("node restart %s", HOST_ACCESS, LEADER, NO_OPERATION),
    UNDRAIN("node undrain %s"),
    REBUILD("replace %s", HOST_ACCESS, LEADER, NO_OPERATION),
    REPLACE("replace %s NEW_ID HOST", LEADER, NO_OPERATION),
    REMOVE("remove %s", LEADER, NO_OPERATION),
    PROMOTE("promote %s", LEADER, NO_OPERATION),
    JOIN("join %s HOST --install", LEADER, ALL_MEMBERS, NO_OPERATION),
    /** A change that restarts the members one at a time. */
    ROLLING(null, HOST_ACCESS, LEADER, ALL_MEMBERS, NO_OPERATION),
    RECOVER_QUORUM("recover quorum", NO_OPERATION),
    RESTORE("restore run %s", NO_OPERATION),
    /** Sets up a cluster on new hosts, from a backup or empty. */
    CREATE_CLUSTER(null, NO_OPERATION),
    RESUME("op resume %s"),
    ABORT("op abort %s"),
    ABANDON("op abort --as-it-stands %s"),
    /** Repeats the command that started an operation, whose arguments only the operator can confirm. */
    REPEAT(null);

    private final String command;

    @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable
    private final Set<Prerequisite> prerequisites;

    ActionKind(String command, Prerequisite... prerequisites) {
        this.command = command;
        this.prerequisites = Set.of(prerequisites);
    }

    /** Returns a remedy that runs this kind's command for a node, an operation or a backup. */
    public Remedy on(String target) {
        return on(target, "");
    }

    /** @param options appended to the command, with a leading space */
    public Remedy on(String target, String options) {
        return remedy(target, null, ShellCommand.command("raftkvctl " + command, target) + options);
    }

    /** Returns a remedy that runs the given command line. */
    public Remedy run(String commandLine) {
        return remedy(null, null, commandLine);
    }

    /** Returns a remedy that the operator applies without a given command. */
    public Remedy instruct(String instruction) {
        return remedy(null, instruction, null);
    }

    private Remedy remedy(String target, String instruction, String commandLine) {
        return Remedy.of(List.of(new Action(this, target, instruction, commandLine)));
    }

    public boolean needs(Prerequisite prerequisite) {
        return prerequisites.contains(prerequisite);
    }

    /** Returns whether the action has another form in a deployment without hosts, such as containers. */
    boolean assumesHosts() {
        return switch (this) {
            case REPAIR_HOST,
                    FIX_CONFIG,
                    STOP_SERVICE,
                    SYNC_CONTEXT,
                    REPLACE,
                    RECOVER_QUORUM,
                    RESTORE,
                    CREATE_CLUSTER -> true;
            default -> needs(HOST_ACCESS);
        };
    }

    @JsonValue
    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
