package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.client.PrometheusClient;
import io.raftkv.ctl.base.context.PrometheusEndpoint;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.disk.TextFileReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that select a Prometheus server, which defaults to the context's server. */
public final class PrometheusOptions {
    @Option(
            names = "--prometheus",
            paramLabel = "URL",
            description = "URL of the Prometheus server that monitors the cluster (default: the URL in the context).")
    private String url;

    @Option(
            names = "--login-file",
            paramLabel = "FILE",
            description = "File containing USER:PASSWORD for Prometheus basic authentication.")
    private Path loginFile;

    /**
     * Returns the server, or empty if neither the options nor the context specify one. The context's credentials are
     * sent only to the context's server.
     */
    public Optional<PrometheusEndpoint> server(Invocation invocation) {
        return server(invocation, url, loginFile);
    }

    /**
     * Resolves the server for a command that declares its own options. Each value is {@code null} if it was not
     * specified.
     */
    public static Optional<PrometheusEndpoint> server(Invocation invocation, String url, Path loginFile) {
        Optional<Path> login = Optional.ofNullable(loginFile);
        if (url == null) {
            return invocation
                    .context()
                    .prometheus()
                    .map(configured -> new PrometheusEndpoint(configured.url(), login.or(configured::loginFile)));
        }
        PrometheusEndpoint given = new PrometheusEndpoint(url, login);
        if (given.hasPassword()) {
            invocation.warn("other users can read the password in the process list; use --login-file instead");
        }
        return Optional.of(given);
    }

    public static PrometheusClient client(PrometheusEndpoint server, Invocation invocation) throws IOException {
        Optional<String> login = Optional.empty();
        if (server.loginFile().isPresent()) {
            Path file = server.loginFile().get();
            login = Optional.of(TextFileReader.read(file).strip());
            if (!login.get().matches("[^:\\n]+:.*")) {
                throw CtlException.usage(file + " must contain one line: USER:PASSWORD");
            }
        }
        return new PrometheusClient(server.url(), login, invocation.context().tls(), invocation.timeout());
    }
}
