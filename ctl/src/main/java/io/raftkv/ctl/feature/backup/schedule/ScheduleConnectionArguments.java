package io.raftkv.ctl.feature.backup.schedule;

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
 * The options with which a scheduled run reaches the same cluster as the current command, even as another user, in
 * another directory and without this environment.
 *
 * @param cluster the options that select the cluster
 * @param access the credential options, which contain file names but never secrets
 */
record ScheduleConnectionArguments(List<String> cluster, List<String> access) {
    private static final String TOKEN_VARIABLE = "RAFTKVCTL_TOKEN";

    ScheduleConnectionArguments {
        cluster = List.copyOf(cluster);
        access = List.copyOf(access);
    }

    /**
     * Derives the options from the current invocation.
     *
     * @param dedicatedTokenFile the schedule's dedicated token file, which replaces this command's token
     * @throws CtlException if a required file is unreadable, or if the only credential is a secret in the environment
     */
    static ScheduleConnectionArguments of(Invocation invocation, Optional<Path> dedicatedTokenFile) {
        Context effective = invocation.context();
        Optional<Context> stored = stored(invocation, effective);
        List<String> access = new ArrayList<>();
        dedicatedTokenFile.ifPresentOrElse(
                file -> access.addAll(List.of("--token-file", file.toString())),
                () -> add(access, "--token-file", tokenFile(invocation), stored.flatMap(Context::tokenFile)));
        ClientTlsFiles configured = stored.map(Context::tls).orElse(ClientTlsFiles.NONE);
        add(access, "--ca", effective.tls().ca(), configured.ca());
        add(access, "--cert", effective.tls().certificate(), configured.certificate());
        add(access, "--key", effective.tls().key(), configured.key());
        return new ScheduleConnectionArguments(cluster(invocation), access);
    }

    /**
     * Returns whether the invocation targets a schedule's cluster.
     *
     * @param cluster the value returned by {@link BackupSchedule#parseCluster}
     */
    static boolean targetsCluster(Invocation invocation, String cluster) {
        return BackupSchedule.parseCluster(" " + String.join(" ", cluster(invocation)))
                .equals(Optional.of(cluster));
    }

    private static List<String> cluster(Invocation invocation) {
        Context effective = invocation.context();
        Optional<Context> stored = stored(invocation, effective);
        List<String> cluster = new ArrayList<>();
        stored.ifPresent(context -> {
            // A systemd service has no home directory in which to find the user's context file.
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

    /**
     * Returns the stored context on which the effective one is based, or empty if only options or the environment
     * define it.
     */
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
            throw CtlException.refused(
                    "the token in " + TOKEN_VARIABLE
                            + " exists only in this shell, and a schedule does not store secrets",
                    "save the token in a file, and specify the file with --token-file or as the"
                            + " context's token_file");
        }
        file.ifPresent(GlobalOptions::readToken);
        return file;
    }

    /**
     * Adds a file option with an absolute path. Omits it if the context already specifies that path, so that later
     * changes to the context apply.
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
