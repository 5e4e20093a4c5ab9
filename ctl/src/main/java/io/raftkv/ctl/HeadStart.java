package io.raftkv.ctl;

import io.raftkv.check.Daemon;
import io.raftkv.ctl.client.AgentClient;
import io.raftkv.ctl.context.Context;
import io.raftkv.ctl.context.ContextFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Lets a second processor set up the classes for contexts and connections while the first one parses the arguments: most of a
 * command's time goes into code that runs for the first time. It works on an example, and neither reads a file nor sends
 * anything.
 */
final class HeadStart implements Runnable {
    private static final String EXAMPLE = """
            contexts:
            - name: example
              nodes:
              - id: node1
                http: http://localhost:8080
            """;

    private HeadStart() {}

    static void begin() {
        if (Runtime.getRuntime().availableProcessors() > 1) {
            Daemon.start("head-start", new HeadStart());
        }
    }

    @Override
    public void run() {
        Context context =
                ContextFile.parse(Path.of("example"), EXAMPLE).contexts().get(0);
        AgentClient.of(context, Optional.empty(), Duration.ZERO).close();
        try (Socket unconnected = new Socket()) {
            unconnected.setTcpNoDelay(true);
            InetAddress unused = InetAddress.getLoopbackAddress();
        } catch (IOException e) {
            // the command will meet the same, and tell
        }
    }
}
