package io.raftkv.ctl.base.host;

import io.raftkv.config.ValueParsers;
import io.raftkv.ctl.base.context.NodeEntry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Reads and edits {@code raftkv.env} on a node's host, which holds the service's environment variables, including its
 * secrets.
 */
public final class ServiceEnvFile {
    public static final String SECRET = "RAFTKV_JWT_SECRET";
    /** The variable for a second secret, which is accepted but not used for signing. */
    public static final String SECOND_SECRET = "RAFTKV_JWT_SECRET_ALSO";

    private final RemoteFile file;
    private final Path directory;

    public ServiceEnvFile(HostConnector hosts, NodeEntry node) {
        this.directory = hosts.service(node).configDirectory();
        this.file =
                new RemoteFile(hosts.host(node), directory.resolve("raftkv.env").toString());
    }

    public RemoteFile file() {
        return file;
    }

    /** Returns the content, or an empty string if the file does not exist. */
    public String text() {
        return file.bytesIfExists().map(file::decode).orElse("");
    }

    public Optional<String> value(String variable) {
        return valueIn(text(), variable);
    }

    /** Sets a variable, preserving an existing file's permissions and other lines. */
    public void set(String variable, String value) {
        Optional<String> text = file.bytesIfExists().map(file::decode);
        String changed = with(text.orElse(""), variable, Optional.of(value));
        if (text.isPresent()) {
            file.resolveLinks().write(changed, file.permissions());
        } else if (directory.equals(HostService.DEFAULT_CONFIG_DIRECTORY)) {
            file.write(changed, RemoteFilePermissions.CONFIG_FILE);
        } else {
            String owner = new RemoteFile(file.host(), directory.toString())
                    .permissions()
                    .owner();
            file.write(changed, new RemoteFilePermissions("600", owner));
        }
    }

    /**
     * Returns the variable's last assigned value verbatim, including quotes, so that it can be copied to another file.
     */
    public static Optional<String> valueIn(String text, String variable) {
        return text.lines()
                .filter(line -> assigns(line, variable))
                .map(line -> line.substring(line.indexOf('=') + 1).strip())
                .reduce((earlier, later) -> later)
                .filter(value -> !ValueParsers.unquote(value).isEmpty());
    }

    /** @param value empty to remove the variable */
    public static String with(String text, String variable, Optional<String> value) {
        if (valueIn(text, variable).equals(value)) {
            return text;
        }
        List<String> lines = new ArrayList<>(
                text.lines().filter(line -> !assigns(line, variable)).toList());
        value.ifPresent(written -> lines.add(variable + "=" + written));
        return lines.stream().map(line -> line + "\n").collect(Collectors.joining());
    }

    private static boolean assigns(String line, String variable) {
        int equals = line.indexOf('=');
        return equals > 0 && line.substring(0, equals).strip().equals(variable);
    }
}
