package io.raftkv.main;

import io.raftkv.config.ConfigLoader;
import io.raftkv.config.InvalidConfigException;
import io.raftkv.config.MemoryBudget;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/**
 * Prints the heap in MiB that the configuration asks for. A JVM's heap is fixed when it starts, so the launcher asks
 * first. Prints nothing if the configuration cannot be read: the agent will say why.
 */
final class HeapSizePrinter {
    private HeapSizePrinter() {}

    public static void main(String[] arguments) {
        AgentCommand agent = new AgentCommand();
        try {
            // What follows a subcommand is not the agent's.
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
