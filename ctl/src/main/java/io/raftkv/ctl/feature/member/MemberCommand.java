package io.raftkv.ctl.feature.member;

import io.raftkv.ctl.cli.GroupCommand;
import picocli.CommandLine.Command;

/** Offers the membership commands under the names that etcdctl uses. */
@Command(
        name = "member",
        description = {
            "List, add and remove members.",
            "You can also use 'raftkvctl cluster nodes', 'raftkvctl join' and 'raftkvctl remove'."
        },
        subcommands = {MemberCommand.ListMembers.class, MemberCommand.Add.class, MemberCommand.Remove.class})
public final class MemberCommand extends GroupCommand {
    @Command(name = "list", footer = "raftkvctl member list")
    static final class ListMembers extends ClusterNodesCommand {}

    @Command(name = "add", footer = "raftkvctl member add node4 10.0.0.4")
    static final class Add extends JoinCommand {}

    @Command(name = "remove", footer = "raftkvctl member remove node4")
    static final class Remove extends RemoveCommand {}
}
