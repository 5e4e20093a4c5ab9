package io.raftkv.ctl.feature.restore.cluster;

import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.host.RemoteFilePermissions;
import io.raftkv.ctl.base.host.ServiceEnvFile;
import io.raftkv.ctl.base.host.ShellScript;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.kit.KitNode;
import io.raftkv.ctl.service.kit.RecoveryKit;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Writes a node's secret, TLS files and systemd drop-ins from the recovery kit, after copying the host's own files
 * aside. The configuration template is written last and marks the step as complete, so checking the step needs no
 * passphrase.
 */
record KitFilesStep(Invocation invocation, String operation, KitAssignment assignment, Supplier<RecoveryKit> kit)
        implements Step {
    static String templatePath(String operation) {
        return asideDirectory(operation) + "/kit-config.yaml";
    }

    private static String asideDirectory(String operation) {
        return HostService.DEFAULT_CONFIG_DIRECTORY + "/before-" + operation;
    }

    static boolean hasPrivateKey(byte[] file) {
        return new String(file, StandardCharsets.US_ASCII).contains("PRIVATE KEY");
    }

    @Override
    public String name() {
        return assignment.node() + ": install its files from the kit";
    }

    @Override
    public boolean isComplete() {
        return template().bytesIfExists().isPresent();
    }

    /** Opens the kit before the progress display starts, because the passphrase may have to be typed. */
    @Override
    public void requireReady() {
        source();
    }

    private KitNode source() {
        return kit.get().nodes().stream()
                .filter(saved -> saved.id().equals(assignment.source()))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void execute(ProgressListener listener) {
        KitNode source = source();
        run("kit-files-set-aside.sh", "set the previous files aside");
        environmentFile()
                .write(
                        withoutOverrides(new String(source.environment(), StandardCharsets.UTF_8)),
                        RemoteFilePermissions.CONFIG_FILE);
        source.files().forEach(this::write);
        if (!assignment.certificateNames().isEmpty()) {
            new RemoteFile(host(), invocation.certificates().nodeFile(node())).delete();
            invocation.certificates().issue(node(), assignment.certificateNames());
        }
        host().require(host().privileged(
                        "install",
                        "-d",
                        "-m",
                        "750",
                        "-o",
                        "raftkv",
                        "-g",
                        "raftkv",
                        "--",
                        node().dataDirectory().toString()));
        host().require(host().privileged("systemctl", "daemon-reload"));
        template().write(source.configuration(), RemoteFilePermissions.CONFIG_FILE);
    }

    /** Writes a file, unless it exists outside the agent's directory, where other software may use it. */
    private void write(String path, byte[] content) {
        RemoteFile file = new RemoteFile(host(), path);
        if (Path.of(path).startsWith(HostService.DEFAULT_CONFIG_DIRECTORY)
                || file.bytesIfExists().isEmpty()) {
            boolean secret = hasPrivateKey(content) || !path.matches(".*\\.(pem|crt)");
            file.write(
                    content,
                    secret
                            ? RemoteFilePermissions.CONFIG_FILE
                            : new RemoteFilePermissions("644", RemoteFilePermissions.CONFIG_FILE.owner()));
        }
    }

    private String withoutOverrides(String environment) {
        List<String> variables = assignment.overridden().stream()
                .map(key -> "RAFTKV_" + key.replace(".", "__").toUpperCase(Locale.ROOT))
                .toList();
        return environment
                .lines()
                .filter(line -> variables.stream().noneMatch(line.strip()::startsWith))
                .map(line -> line + "\n")
                .collect(Collectors.joining());
    }

    @Override
    public UndoResult undo(ProgressListener listener) {
        run("kit-files-roll-back.sh", "roll back the kit's files");
        return UndoResult.UNDONE;
    }

    void cleanUp() {
        template().delete();
        run("kit-files-clean-up.sh", "clean up the kit's files");
    }

    private void run(String script, String description) {
        List<String> command = new ArrayList<>(List.of(
                "sh",
                "-c",
                ShellScript.load(script),
                description,
                asideDirectory(operation),
                environmentFile().path()));
        command.addAll(assignment.files());
        if (!assignment.certificateNames().isEmpty()) {
            command.add(invocation.certificates().nodeFile(node()));
        }
        host().require(host().privileged(command.toArray(String[]::new)));
    }

    private RemoteFile template() {
        return new RemoteFile(host(), templatePath(operation));
    }

    private RemoteFile environmentFile() {
        return new ServiceEnvFile(invocation.hosts(), node()).file();
    }

    private NodeEntry node() {
        return invocation.node(assignment.node());
    }

    private Host host() {
        return invocation.hosts().host(node());
    }
}
