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
    private static final String TOKEN_VARIABLE = "RAFTKVCTL_TOKEN";

    ScheduleConnectionOptions {
        cluster = List.copyOf(cluster);
        access = List.copyOf(access);
    }

    /**
     * @param dedicatedToken token of the schedule, in place of that of this command
     * @throws CtlException if a file that it takes cannot be read, or if only a secret in the environment opens the
     *     cluster
     */
    static ScheduleConnectionOptions of(Invocation invocation, Optional<ScheduleToken> dedicatedToken) {
        Context effective = invocation.context();
        Optional<Context> stored = stored(invocation, effective);
        List<String> access = new ArrayList<>();
        dedicatedToken.ifPresentOrElse(
                token -> access.addAll(List.of("--token-file", token.file().toString())),
                () -> add(access, "--token-file", tokenFile(invocation), stored.flatMap(Context::tokenFile)));
        ClientTlsFiles configured = stored.map(Context::tls).orElse(ClientTlsFiles.NONE);
        add(access, "--ca", effective.tls().ca(), configured.ca());
        add(access, "--cert", effective.tls().certificate(), configured.certificate());
        add(access, "--key", effective.tls().key(), configured.key());
        return new ScheduleConnectionOptions(cluster(invocation), access);
    }

    /** @param cluster of a schedule, as {@link BackupSchedule#parseCluster} says it */
    static boolean targetsCluster(Invocation invocation, String cluster) {
        return BackupSchedule.parseCluster(" " + String.join(" ", cluster(invocation)))
                .equals(Optional.of(cluster));
    }

    private static List<String> cluster(Invocation invocation) {
        Context effective = invocation.context();
        Optional<Context> stored = stored(invocation, effective);
        List<String> cluster = new ArrayList<>();
        stored.ifPresent(context -> {
            // A service of systemd has no home directory to find the user's file in.
            invocation
                    .contextStore()
                    .explicitConfigFile(context.name())
                    .ifPresent(file -> cluster.addAll(List.of("--config", file.toString())));
            cluster.addAll(List.of("--context", context.name()));
        });
        if (stored.filter(context -> context.endpoints().equals(effective.endpoints()))
                .isEmpty()) {
            List<String> urls = effective.endpoints().stream()
                    .map(Endpoint::parse)
                    .map(Endpoint::toString)
                    .toList();
            cluster.addAll(List.of("--endpoints", String.join(",", urls)));
        }
        return cluster;
    }

    /** The stored context that this one is based on; empty if options or environment alone define it. */
    private static Optional<Context> stored(Invocation invocation, Context effective) {
        return invocation.contextStore().contexts().stream()
                .filter(context -> context.withEndpoints(effective.endpoints())
                        .withTls(effective.tls())
                        .equals(effective))
                .findFirst();
    }

    private static Optional<Path> tokenFile(Invocation invocation) {
        Map<String, String> environment = invocation.environment();
        GlobalOptions given = invocation.globalOptions();
        Optional<Path> file = given.tokenFile(environment).or(invocation.context()::tokenFile);
        if (file.isEmpty() && !environment.getOrDefault(TOKEN_VARIABLE, "").isBlank()) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    "the token in " + TOKEN_VARIABLE
                            + " exists only in this shell, and a schedule does not store secrets",
                    "save the token in a file, and specify the file with --token-file or as the"
                            + " context's token_file");
        }
        file.ifPresent(GlobalOptions::readToken);
        return file;
    }

    /**
     * Adds nothing that the context already says, so that later changes there apply. Makes relative paths absolute.
     */
    private static void add(List<String> options, String name, Optional<Path> effective, Optional<Path> configured) {
        if (effective.isEmpty()) {
            return;
        }
        Path file = effective.get().toAbsolutePath().normalize();
        if (!Files.isReadable(file)) {
            throw new CtlException(ExitCode.NOT_FOUND, name + ": there is no readable file " + file);
        }
        if (!effective.equals(configured) || !effective.get().isAbsolute()) {
            options.addAll(List.of(name, file.toString()));
        }
    }
}
