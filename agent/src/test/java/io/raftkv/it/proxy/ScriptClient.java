package io.raftkv.it.proxy;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** A script from {@code http-clients}. It reads one request per line, and prints the response's body and then its status. */
record ScriptClient(Process process) implements Client {
    private static final String STATUS = "status ";

    @Override
    public int send(String method, String url, String body, String header, String value, Consumer<String> lines)
            throws IOException {
        process.outputWriter(StandardCharsets.UTF_8)
                .append(String.join(" ", method, url, body, header, value) + "\n")
                .flush();
        BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.startsWith(STATUS)) {
                return Integer.parseInt(line.substring(STATUS.length()));
            }
            lines.accept(line);
        }
        throw new IOException("the client has exited; packaging/prerequisites release installs what it needs");
    }
}
