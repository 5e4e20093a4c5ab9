package io.raftkv.ctl.base.host;

import io.raftkv.util.DaemonThreads;
import java.io.Closeable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * A command of an {@link OfflineAgentRunner} that has started and waits for the signal to begin. If it is closed before that, it
 * ends. If it ended too early, because the connection to its host was lost or its program cannot wait, it is run again.
 */
public final class PrestartedCommand implements Closeable {
    private static final String WAIT_OPTION = "--when-told";

    private final OfflineAgentRunner agent;
    private final List<String> arguments;
    private final CompletableFuture<Boolean> startSignal = new CompletableFuture<>();
    private final CompletableFuture<String> result;

    PrestartedCommand(OfflineAgentRunner agent, List<String> arguments) {
        this.agent = agent;
        this.arguments = List.copyOf(arguments);
        List<String> waiting = new ArrayList<>(arguments);
        waiting.add(1, WAIT_OPTION);
        HostCommand command = agent.command(waiting).withInput(input -> {
            if (startSignal.join()) {
                input.write('\n');
            }
        });
        result = CompletableFuture.supplyAsync(() -> run(command), PrestartedCommand::start);
    }

    private String run(HostCommand command) {
        StringBuilder lines = new StringBuilder();
        agent.run(command, line -> lines.append(line).append('\n'));
        return lines.toString();
    }

    private static void start(Runnable task) {
        DaemonThreads.start("waiting command", task);
    }

    /**
     * Lets it begin, and waits for its end.
     *
     * @return what it printed
     * @throws io.raftkv.ctl.base.output.CtlException if there is no result, with the agent's reason and remedy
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
