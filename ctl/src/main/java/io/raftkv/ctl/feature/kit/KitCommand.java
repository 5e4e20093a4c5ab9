package io.raftkv.ctl.feature.kit;

import io.raftkv.ctl.cli.GroupCommand;
import picocli.CommandLine.Command;

/** Groups the {@code raftkvctl kit} subcommands. */
@Command(
        name = "kit",
        description = {
            "Create, show or import a recovery kit.",
            "A recovery kit is an encrypted file with the context, CA, JWT secret, node configurations,"
                    + " repository addresses and backup keys."
        },
        subcommands = {KitCreateCommand.class, KitShowCommand.class, KitImportCommand.class})
public final class KitCommand extends GroupCommand {}
