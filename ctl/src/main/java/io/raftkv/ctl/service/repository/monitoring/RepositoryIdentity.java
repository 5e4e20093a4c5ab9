package io.raftkv.ctl.service.repository.monitoring;

import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.util.Check;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies the repository that a local schedule or metrics file belongs to. Two repositories can have the same name,
 * so each file records its repository.
 *
 * @param name the name used in the file name
 * @param address the repository's address
 * @param named whether the operator assigned the name; a named repository keeps its identity when its address changes
 */
public record RepositoryIdentity(String name, RepositoryAddress address, boolean named) {
    private static final Pattern LINE = Pattern.compile("(?m)^# Repository(?: (\\S+))?: (.+)$");
    private static final int DIGITS = 8;

    public RepositoryIdentity {
        Check.argument(isValidName(name), "'%s' is not a valid name for a repository", name);
        address = address.absolute();
    }

    /** Returns whether the text is valid as part of a file name. */
    public static boolean isValidName(String text) {
        return text.matches("[A-Za-z0-9][A-Za-z0-9._-]*");
    }

    /** Returns the {@code --repo} argument for this repository. */
    public String repoArgument() {
        return named ? name : address.text();
    }

    /**
     * Returns the comment line that identifies the repository, in a syntax that systemd, cron and node_exporter accept.
     */
    public String commentLine() {
        return "# Repository" + (named ? " " + name : "") + ": "
                + address.text().replaceAll("\\p{Cntrl}", "?") + "\n";
    }

    /**
     * Parses the repository comment from a file's content.
     *
     * @param name the repository name in the file name
     * @return empty if the comment is missing, as in files from version 1.0.0
     */
    public static Optional<RepositoryIdentity> parse(String file, String name) {
        Matcher commentLine = LINE.matcher(file);
        return commentLine.find()
                ? Optional.of(new RepositoryIdentity(
                        commentLine.group(1) == null ? name : commentLine.group(1),
                        new RepositoryAddress(commentLine.group(2)),
                        commentLine.group(1) != null))
                : Optional.empty();
    }

    public boolean isSameAs(RepositoryIdentity other) throws IOException {
        return named && other.named && name.equals(other.name)
                || address.key().equals(other.address.key())
                || isSameDirectory(address.directory(), other.address.directory());
    }

    private static boolean isSameDirectory(Optional<Path> one, Optional<Path> other) throws IOException {
        return one.isPresent()
                && other.isPresent()
                && Files.exists(one.get())
                && Files.exists(other.get())
                && Files.isSameFile(one.get(), other.get());
    }

    /** Returns the name to use for files if another repository already uses the plain name. */
    public String uniqueName() {
        byte[] own = address.key().getBytes(StandardCharsets.UTF_8);
        return name + "-" + UUID.nameUUIDFromBytes(own).toString().substring(0, DIGITS);
    }
}
