package io.raftkv.ctl.service.repository;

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
 * The repository that a file on this machine belongs to: a schedule, or metrics. Two repositories may have the same
 * name, so the file says whose it is.
 *
 * @param name is part of the file's name
 * @param address of the repository
 * @param named whether the operator gave it that name. Such a repository stays the same when it moves to another
 *     place
 */
public record RepositoryIdentity(String name, RepositoryAddress address, boolean named) {
    private static final Pattern LINE = Pattern.compile("(?m)^# Repository(?: (\\S+))?: (.+)$");
    private static final int DIGITS = 8;

    public RepositoryIdentity {
        Check.argument(isValidName(name), "'%s' is not a valid name for a repository", name);
        address = address.absolute();
    }

    /** Whether a file can be called so. */
    public static boolean isValidName(String text) {
        return text.matches("[A-Za-z0-9][A-Za-z0-9._-]*");
    }

    /** What {@code --repo} takes for it. */
    public String repoArgument() {
        return named ? name : address.text();
    }

    /** A comment that the file contains; its format is understood by systemd, cron and node_exporter. */
    public String commentLine() {
        return "# Repository" + (named ? " " + name : "") + ": "
                + address.text().replaceAll("\\p{Cntrl}", "?") + "\n";
    }

    /**
     * @param name that the file has
     * @return empty for a file that does not say it, as those of version 1.0.0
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

    /** For its files where another repository already uses the plain name. */
    public String uniqueName() {
        byte[] own = address.key().getBytes(StandardCharsets.UTF_8);
        return name + "-" + UUID.nameUUIDFromBytes(own).toString().substring(0, DIGITS);
    }
}
