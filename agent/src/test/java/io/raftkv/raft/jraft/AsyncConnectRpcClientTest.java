package io.raftkv.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import io.raftkv.raft.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The Raft engine holds its locks while it requests connections, so an unresponsive host must not block it. */
final class AsyncConnectRpcClientTest {
    private static final int SILENCE_MILLIS = 200;
    private static final long DAY_MILLIS = TimeUnit.DAYS.toMillis(1);

    private final List<Socket> queue = new ArrayList<>();
    private final ExecutorService engine = Executors.newCachedThreadPool();
    private ServerSocket silent;
    private AsyncConnectRpcClient client;

    /** Fills a server socket's accept queue, so that it neither accepts nor refuses connections, like a dead host. */
    @BeforeEach
    void open() throws IOException {
        silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        boolean full = false;
        while (!full) {
            Socket waiting = new Socket();
            queue.add(waiting);
            try {
                waiting.connect(new InetSocketAddress(silent.getInetAddress(), silent.getLocalPort()), SILENCE_MILLIS);
            } catch (SocketTimeoutException nobodyAnswers) {
                full = true;
            }
        }
        client = (AsyncConnectRpcClient) new PeerRpcClientFactory().createRpcClient(null);
        client.init(new RpcOptions());
    }

    @AfterEach
    void close() throws IOException {
        client.shutdown();
        engine.shutdownNow();
        for (Socket waiting : queue) {
            waiting.close();
        }
        silent.close();
    }

    @Test
    void shouldNotBlockOnUnresponsiveHost() throws Exception {
        Endpoint host = new Endpoint(silent.getInetAddress().getHostAddress(), silent.getLocalPort());
        CompletableFuture<Throwable> failure = new CompletableFuture<>();

        Future<?> sent = engine.submit(() -> {
            client.invokeAsync(host, TimeoutNowRequest.getDefaultInstance(), null, reported(failure), DAY_MILLIS);
            return null;
        });
        sent.get(Await.DEADLINE.toMillis(), TimeUnit.MILLISECONDS);
        // The library shares one attempt among its callers, with the timeout of the caller that arrived first.
        Await.until("the first request is connecting", AsyncConnectRpcClientTest::isConnecting);

        Future<Boolean> other = engine.submit(() -> client.checkConnection(host, true));
        assertThat(other.get(Await.DEADLINE.toMillis(), TimeUnit.MILLISECONDS)).isFalse();
        assertThatThrownBy(() -> client.invokeSync(host, AsyncConnectRpcClient.pingRequest(), SILENCE_MILLIS))
                .isInstanceOf(RemotingException.class);
        assertThat(failure)
                .as("the other calls did not wait for the first request")
                .isNotDone();

        assertThat(Await.result(failure))
                .as("the request fails long before its timeout of one day")
                .isNotNull();
    }

    @Test
    void shouldFailFastWhenConnectionIsRefused() throws Exception {
        silent.close();
        Endpoint host = new Endpoint(silent.getInetAddress().getHostAddress(), silent.getLocalPort());

        Future<Object> ping =
                engine.submit(() -> client.invokeSync(host, AsyncConnectRpcClient.pingRequest(), DAY_MILLIS));

        assertThatThrownBy(() -> ping.get(Await.DEADLINE.toMillis(), TimeUnit.MILLISECONDS))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(RemotingException.class);
    }

    private static boolean isConnecting() {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Arrays::stream)
                .anyMatch(frame -> frame.getMethodName().equals("doCreateConnection"));
    }

    private static InvokeCallback reported(CompletableFuture<Throwable> failure) {
        return new InvokeCallback() {
            @Override
            public void complete(Object result, Throwable reason) {
                failure.complete(reason);
            }

            @Override
            public Executor executor() {
                return Runnable::run;
            }
        };
    }
}
