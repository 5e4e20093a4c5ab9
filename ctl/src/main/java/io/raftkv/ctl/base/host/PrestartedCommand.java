package io.raftkv.ctl.base.host;

import io.raftkv.util.DaemonThreads;
import java.io.Closeable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongConsumer;

/**
 * An {@link OfflineAgentRunner} command that has been launched and waits for a start signal. Closing it before the
 * signal makes it exit. If it exits early, because the connection was lost, it is run again.
 */
public final class PrestartedCommand implements Closeable {
    private static final String WAIT_OPTION = "--when-told";

    /** The start signal, and the first word of each progress line. */
    private static final String PROGRESS = "progress";

    private final OfflineAgentRunner agent;
    private final LongConsumer progress;
    private final List<String> arguments;
    private final CompletableFuture<Boolean> startSignal = new CompletableFuture<>();
    private final CompletableFuture<String> result;

    PrestartedCommand(OfflineAgentRunner agent, List<String> arguments, LongConsumer progress) {
        this.progress = progress;
        this.agent = agent;
        this.arguments = List.copyOf(arguments);
        List<String> waiting = new ArrayList<>(arguments);
        waiting.add(1, WAIT_OPTION);
        HostCommand command = agent.command(waiting).withInput(input -> {
            if (startSignal.join()) {
                input.write((PROGRESS + "\n").getBytes(StandardCharsets.US_ASCII));
            }
        });
        result = CompletableFuture.supplyAsync(() -> run(command), PrestartedCommand::start);
    }

    private String run(HostCommand command) {
        StringBuilder lines = new StringBuilder();
        agent.run(command, line -> {
            if (line.startsWith(PROGRESS + " ")) {
                progress.accept(Long.parseLong(line.substring(PROGRESS.length() + 1)));
            } else {
                lines.append(line).append('\n');
            }
        });
        return lines.toString();
    }

    private static void start(Runnable task) {
        DaemonThreads.start("waiting command", task);
    }

    /**
     * Sends the start signal and waits for the command to finish.
     *
     * @return the command's output
     * @throws io.raftkv.ctl.base.output.CtlException with the agent's reason and remedy if there is no result
     */
    public String execute() {
        if (result.isDone()) {
            return run(agent.command(arguments));
        }
        startSignal.complete(true);
        try {
            return result.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    @Override
    public void close() {
        startSignal.complete(false);
    }
}
