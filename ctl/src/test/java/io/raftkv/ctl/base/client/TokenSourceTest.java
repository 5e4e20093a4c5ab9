package io.raftkv.ctl.base.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.raftkv.ctl.testing.CtlRun;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TokenSourceTest {
    /** The token is rotated twice: before a request is rejected, and before an open stream is ended. */
    @Test
    void shouldContinueWithTheRotatedToken(@TempDir Path home) throws Exception {
        Path file = Files.writeString(home.resolve("token"), "first");
        HttpServer node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/", exchange -> {
            String token = exchange.getRequestHeaders().getFirst("Authorization");
            boolean first = token.endsWith("first");
            String lines = token.endsWith("third")
                    ? "{'revision':2,'changes':[{'op':'delete','key':'a','revision':2}]}\n"
                    : "{'revision':1}\n{'end':'UNAUTHENTICATED','error':'expired'}\n";
            Files.writeString(file, first ? "second" : "third");
            exchange.getResponseHeaders().set("X-Raftkv-Cluster", "c1/1");
            exchange.sendResponseHeaders(first ? 401 : 200, 0);
            exchange.getResponseBody().write(lines.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        node.start();
        try {
            CtlRun run = CtlRun.with(home)
                    .endpoints("127.0.0.1:" + node.getAddress().getPort())
                    .run("kv", "watch", "a", "--once", "--token-file", file.toString());

            assertThat(run.outLines()).as(run.err()).containsExactly("2  delete  a");
        } finally {
            node.stop(0);
        }
    }
}
