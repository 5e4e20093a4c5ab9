package io.raftkv.main;

import io.raftkv.config.ConfigLoader;
import io.raftkv.config.InvalidConfigException;
import io.raftkv.config.MemoryBudget;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/**
 * Prints the configured heap size in MiB. The launcher runs this first, because a JVM's heap is fixed at startup.
 * Prints nothing if the configuration is unreadable, which the agent then reports.
 */
final class HeapSizePrinter {
    private HeapSizePrinter() {}

    public static void main(String[] arguments) {
        AgentCommand agent = new AgentCommand();
        try {
            // Arguments after a subcommand do not belong to the agent.
            new CommandLine(agent)
                    .setStopAtPositional(true)
                    .setUnmatchedArgumentsAllowed(true)
                    .parseArgs(arguments);
            System.out.println(MemoryBudget.heapBytes(ConfigLoader.memoryBytes(agent.sources())) >> 20);
        } catch (ParameterException | InvalidConfigException e) {
            System.exit(1);
        }
    }
}
