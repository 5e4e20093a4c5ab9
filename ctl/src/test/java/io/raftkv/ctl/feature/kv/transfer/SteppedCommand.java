package io.raftkv.ctl.feature.kv.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.InterceptedCluster;
import io.raftkv.ctl.testing.InterceptedCluster.Fate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A {@code kv} command that waits at its own proxy before each request for keys. */
final class SteppedCommand implements AutoCloseable {
    private static final String EXITED = "exited";

    private final BlockingQueue<String> requests = new LinkedBlockingQueue<>();
    private final InterceptedCluster proxy;
    private final String arguments;
    private final CompletableFuture<CtlRun> result;
    private volatile CompletableFuture<Fate> fate = new CompletableFuture<>();
    private volatile boolean closed;
    private String request;

    SteppedCommand(InterceptedCluster cluster, Path home, String arguments, String input)
            throws IOException, InterruptedException {
        this.arguments = arguments;
        proxy = cluster.anotherProxy(Files.createTempDirectory(home, "client"));
        proxy.intercept(next -> {
            CompletableFuture<Fate> decision = new CompletableFuture<>();
            fate = decision;
            requests.add(next);
            return closed ? Fate.SERVED : decision.join();
        });
        String[] words = ("kv " + arguments + " --yes --timeout 60s").split(" ");
        result = CompletableFuture.supplyAsync(
                () -> proxy.setup().input(input).run(words), task -> new Thread(task).start());
        CompletableFuture<CtlRun> unused = result.whenComplete((run, failure) -> requests.add(EXITED));
        awaitRequest();
    }

    /** Returns the method and path of the waiting request. */
    String request() {
        return request;
    }

    boolean hasExited() {
        return request.equals(EXITED);
    }

    CtlRun result() {
        return result.join();
    }

    void advance(Fate next) throws InterruptedException {
        fate.complete(next);
        awaitRequest();
    }

    private void awaitRequest() throws InterruptedException {
        request = requests.poll(60, TimeUnit.SECONDS);
        assertThat(request).as("the next request of " + arguments).isNotNull();
    }

    @Override
    public void close() {
        closed = true;
        fate.complete(Fate.SERVED);
        CtlRun unused = result.join();
        proxy.close();
    }
}
