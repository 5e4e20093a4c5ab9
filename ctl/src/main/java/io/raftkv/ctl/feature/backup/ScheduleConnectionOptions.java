package io.raftkv.ctl.feature.backup;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.context.ClientTlsFiles;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.GlobalOptions;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.schedule.BackupSchedule;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The options with which a later run finds the same cluster as this one, even if another user starts it, in another
 * directory and without this environment.
 *
 * @param cluster which one it is
 * @param access what opens it: names of files, never a secret
 */
record ScheduleConnectionOptions(List<String> cluster, List<String> access) {
    private static final String SECRET = "RAFTKVCTL_TOKEN";

    ScheduleConnectionOptions {
        cluster = List.copyOf(cluster);
        access = List.copyOf(access);
    }

    /**
     * @param own token of the schedule, in place of that of this command
     * @throws CtlException if a file that it takes cannot be read, or if only a secret in the environment opens the
     *     cluster
     */
    static ScheduleConnectionOptions of(Invocation invocation, Optional<ScheduleToken> own) {
        Context used = invocation.context();
        Optional<Context> stored = stored(invocation, used);
        List<String> access = new ArrayList<>();
        own.ifPresentOrElse(
                token -> access.addAll(List.of("--token-file", token.file().toString())),
                () -> add(access, "--token-file", tokenFile(invocation), stored.flatMap(Context::tokenFile)));
        ClientTlsFiles known = stored.map(Context::tls).orElse(ClientTlsFiles.NONE);
        add(access, "--ca", used.tls().ca(), known.ca());
        add(access, "--cert", used.tls().certificate(), known.certificate());
        add(access, "--key", used.tls().key(), known.key());
        return new ScheduleConnectionOptions(cluster(invocation), access);
    }

    /** @param cluster of a schedule, as {@link BackupSchedule#clusterIn} says it */
    static boolean namesCluster(Invocation invocation, String cluster) {
        return BackupSchedule.clusterIn(" " + String.join(" ", cluster(invocation)))
                .equals(Optional.of(cluster));
    }

    private static List<String> cluster(Invocation invocation) {
        Context used = invocation.context();
        Optional<Context> stored = stored(invocation, used);
        List<String> cluster = new ArrayList<>();
        stored.ifPresent(context -> {
            // A service of systemd has no home directory to find the user's file in.
            invocation
                    .contextStore()
                    .fileToName(context.name())
                    .ifPresent(file -> cluster.addAll(List.of("--config", file.toString())));
            cluster.addAll(List.of("--context", context.name()));
        });
        if (stored.filter(context -> context.endpoints().equals(used.endpoints()))
                .isEmpty()) {
            List<String> urls = used.endpoints().stream()
                    .map(Endpoint::parse)
                    .map(Endpoint::toString)
                    .toList();
            cluster.addAll(List.of("--endpoints", String.join(",", urls)));
        }
        return cluster;
    }

    /** The stored context that this one is based on; empty if options or environment alone define it. */
    private static Optional<Context> stored(Invocation invocation, Context used) {
        return invocation.contextStore().contexts().stream()
                .filter(context -> context.withEndpoints(used.endpoints())
                        .withTls(used.tls())
                        .equals(used))
                .findFirst();
    }

    private static Optional<Path> tokenFile(Invocation invocation) {
        Map<String, String> environment = invocation.environment();
        GlobalOptions given = invocation.givenOptions();
        Optional<Path> file = given.tokenFile(environment).or(invocation.context()::tokenFile);
        if (file.isEmpty() && !environment.getOrDefault(SECRET, "").isBlank()) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    "the token in " + SECRET + " exists only in this shell, and a schedule does not store secrets",
                    "save the token in a file, and specify the file with --token-file or as the"
                            + " context's token_file");
        }
        file.ifPresent(GlobalOptions::readToken);
        return file;
    }

    /**
     * Adds nothing that the context already says, so that later changes there apply. Makes relative paths absolute.
     */
    private static void add(List<String> options, String name, Optional<Path> used, Optional<Path> known) {
        if (used.isEmpty()) {
            return;
        }
        Path file = used.get().toAbsolutePath().normalize();
        if (!Files.isReadable(file)) {
            throw new CtlException(ExitCode.NOT_FOUND, name + ": there is no readable file " + file);
        }
        if (!used.equals(known) || !used.get().isAbsolute()) {
            options.addAll(List.of(name, file.toString()));
        }
    }
}
