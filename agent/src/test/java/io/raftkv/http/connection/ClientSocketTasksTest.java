package io.raftkv.http.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.http.RawClient;
import io.raftkv.http.TestServer;
import io.raftkv.http.server.JettySetup;
import io.raftkv.util.InvariantViolation;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the ordering, threading and error handling of the tasks that run on a {@link ClientSocket}. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class ClientSocketTasksTest {
    private final Server server = new Server(JettySetup.threadPool());
    private final CompletableFuture<ClientSocket> connected = new CompletableFuture<>();
    private final List<String> executed = new CopyOnWriteArrayList<>();
    private RawClient client;
    private ClientSocket socket;

    @BeforeEach
    void connect() throws Exception {
        ServerConnector connector =
                JettySetup.connector(server, new TestServer().loaded().config(), Optional.empty(), 1);
        server.addConnector(connector);
        server.setHandler(new Handler.Abstract.NonBlocking() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) {
                connected.complete(ClientSocket.of(
                        request.getConnectionMetaData().getConnection().getEndPoint()));
                callback.succeeded();
                return true;
            }
        });
        server.start();
        client = RawClient.connect(connector.getLocalPort());
        client.get("/");
        socket = connected.join();
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        server.stop();
    }

    @Test
    void shouldRunTasksInOrderOnOneSeparateThread() throws InterruptedException {
        List<Thread> threads = new CopyOnWriteArrayList<>();
        for (int i = 0; i < 1000; i++) {
            String task = String.valueOf(i);
            socket.execute(() -> {
                executed.add(task);
                threads.add(Thread.currentThread());
            });
        }
        awaitTasks();

        assertThat(executed).hasSize(1000).isSortedAccordingTo((a, b) -> Integer.parseInt(a) - Integer.parseInt(b));
        assertThat(threads).doesNotContain(Thread.currentThread());
        assertThat(threads.stream().distinct()).hasSize(1);
    }

    @Test
    void shouldContinueAfterFailedTaskAndReportFatalErrors() throws Exception {
        List<Throwable> reported = new CopyOnWriteArrayList<>();
        socket.execute(() -> Thread.currentThread().setUncaughtExceptionHandler((thread, e) -> reported.add(e)));
        socket.execute(() -> {
            throw new IllegalStateException("of the connection");
        });
        socket.execute(() -> {
            throw new InvariantViolation("of the process");
        });
        socket.execute(() -> executed.add("behind"));
        awaitTasks();

        assertThat(executed).containsExactly("behind");
        assertThat(reported).extracting(Throwable::getMessage).containsExactly("of the process");
        assertThat(client.get("/").status()).isEqualTo(200);
    }

    @Test
    void shouldRunTaskInlineOnlyInsideAnotherTask() throws InterruptedException {
        socket.execute(() -> {
            socket.executeSoon(() -> executed.add("inside"));
            executed.add("outside");
        });
        awaitTasks();
        assertThat(executed).containsExactly("inside", "outside");

        CountDownLatch release = new CountDownLatch(1);
        socket.execute(() -> waitFor(release));
        socket.executeSoon(() -> executed.add("of another thread"));
        assertThat(executed).hasSize(2);
        release.countDown();
        awaitTasks();
        assertThat(executed).endsWith("of another thread");
    }

    @Test
    void shouldRunTaskSubmittedAfterServerStopped() throws Exception {
        server.stop();
        socket.execute(() -> executed.add("late"));

        assertThat(executed).containsExactly("late");
    }

    private void awaitTasks() throws InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        socket.execute(done::countDown);
        done.await();
    }

    private static void waitFor(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
