package io.raftkv.ctl.cli;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.config.ValueParsers;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.ctl.base.context.TildeExpander;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.monitoring.RepositoryIdentity;
import io.raftkv.ctl.service.repository.s3.S3Address;
import io.raftkv.ctl.service.repository.s3.S3ClassLoader;
import io.raftkv.ctl.service.repository.sftp.SftpLocation;
import io.raftkv.ctl.service.repository.sftp.SftpStorage;
import io.raftkv.ctl.service.repository.storage.DirectoryStorage;
import io.raftkv.ctl.service.repository.storage.LocalArchiveCache;
import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The {@code --repo} option. Resolves a name, directory or URL to a backup repository and opens it. */
public final class RepositoryOption {
    private static final String VARIABLE = "RAFTKVCTL_REPO";
    /** Matches other tools' address syntax: a scheme without slashes, an ARN or a Windows path. */
    private static final Pattern FOREIGN_SYNTAX =
            Pattern.compile("(?i)(?:s3|b2|gs|gcs|azure|rclone|rest|arn):(?!//).*|[a-z]:[\\\\/].*|\\\\.*");

    /** Matches an rclone remote, an scp host or an unexpanded shell variable. */
    private static final Pattern NOT_A_PATH = Pattern.compile("[A-Za-z][A-Za-z0-9._]*:(?!//).*|\\$\\{?[A-Z_].*");

    private static final Pattern FOREIGN_S3_SYNTAX =
            Pattern.compile("(?i)(?:s3:(?:(https?://[^/]+)/|/)?|arn:aws[a-z-]*:s3:::)([^:]+)");
    private static final Pattern SCP_SYNTAX = Pattern.compile(
            "(?:s(?:ftp|cp|sh):(?!//))?([^/:@]+@[^/:@]+(?=:)|(?!s(?:ftp|cp|sh):)[^/:@]+(?=:/(?!/))):(.*)");

    @Option(
            names = "--repo",
            paramLabel = "REPO",
            completionCandidates = RepositoryNameCompletions.class,
            description = "Backup repository: a directory, a URL, or a name from the context file (also:"
                    + " RAFTKVCTL_REPO).")
    private String repo;

    private NamedRepository resolved;

    /** Returns the option for a nested command, whose repository is already resolved. */
    public static RepositoryOption of(NamedRepository repository) {
        RepositoryOption option = new RepositoryOption();
        option.resolved = repository;
        return option;
    }

    public boolean isGiven() {
        return repo != null || resolved != null;
    }

    /** Returns the repository from the option, else from the environment, else the only named repository. */
    public NamedRepository location(Invocation invocation) {
        if (resolved != null) {
            return resolved;
        }
        List<NamedRepository> known = invocation.contextStore().repositories();
        String given = repo != null ? repo : invocation.environment().getOrDefault(VARIABLE, "");
        if (!given.isBlank()) {
            return named(given, known);
        }
        if (known.size() == 1) {
            return known.get(0);
        }
        throw CtlException.usage(
                known.isEmpty()
                        ? "no repository was given"
                        : "there are several named repositories, and none was selected",
                known.isEmpty()
                        ? "--repo DIR or NAME, or " + VARIABLE
                                + "; to create a repository: raftkvctl repo init DIR --name NAME"
                        : known.stream()
                                .map(each -> "--repo " + each.name())
                                .collect(Collectors.joining(" or ", "add ", ", or set " + VARIABLE)));
    }

    /** Returns this option if it selects a repository, and otherwise an option for each named repository. */
    public List<RepositoryOption> selectedOrAll(Invocation invocation) {
        List<NamedRepository> known = invocation.contextStore().repositories();
        boolean selects = isGiven()
                || known.size() == 1
                || !invocation.environment().getOrDefault(VARIABLE, "").isBlank();
        return selects
                ? List.of(this)
                : known.stream().map(RepositoryOption::of).toList();
    }

    public static NamedRepository named(String typed, List<NamedRepository> known) {
        String given = TildeExpander.text(ValueParsers.unquote(typed));
        Optional<NamedRepository> byName =
                known.stream().filter(each -> each.name().equals(given)).findFirst();
        if (byName.isPresent()) {
            return byName.get();
        }
        RepositoryAddress address = address(given);
        if (!given.contains("/") && !Files.isDirectory(Path.of(given))) {
            throw CtlException.notFound(
                    "there is no repository '" + given + "'",
                    known.isEmpty()
                            ? command("raftkvctl repo init DIR --name %s", given)
                            : "known repositories: "
                                    + known.stream().map(NamedRepository::name).collect(Collectors.joining(", ")));
        }
        Optional<NamedRepository> byAddress = known.stream()
                .filter(each -> each.address().key().equals(address.key()))
                .findFirst();
        return byAddress
                .map(each -> address.settings().isEmpty()
                        ? each
                        : new NamedRepository(each.name(), address.withDefaultsFrom(each.address()), each.keyFile()))
                .orElseGet(() -> new NamedRepository(address.defaultName(), address, Optional.empty()));
    }

    /** Parses an address entered by the user. A path may be relative to the working directory. */
    public static RepositoryAddress address(String typed) {
        String given = TildeExpander.text(ValueParsers.unquote(typed));
        if (FOREIGN_SYNTAX.matcher(given).matches() && !Files.exists(Path.of(given))) {
            throw CtlException.usage("'" + given + "' is not a valid repository address", suggestAddress(given));
        }
        Matcher remote = SCP_SYNTAX.matcher(given);
        if (remote.matches() && !Files.exists(Path.of(given))) {
            String path = remote.group(2);
            throw CtlException.usage(
                    "'" + given + "' is an scp-style path; a remote repository requires a URL",
                    SftpLocation.SCHEME + "://" + remote.group(1) + (path.startsWith("/") ? path : "/~/" + path));
        }
        if (NOT_A_PATH.matcher(given).matches() && !Files.exists(Path.of(given))) {
            throw CtlException.usage("'" + given + "' is not a valid repository address", suggestAddress(given));
        }
        return OptionValueParser.parse(() -> new RepositoryAddress(given).absolute());
    }

    /** Returns whether the text denotes a remote location in any recognized syntax. */
    public static boolean isRemote(String given) {
        return given.contains("://")
                || FOREIGN_SYNTAX.matcher(given).matches()
                || SCP_SYNTAX.matcher(given).matches();
    }

    /**
     * Suggests a replacement for an address in restic, rclone, AWS console or Windows syntax, each of which is also a
     * valid local directory name.
     */
    private static String suggestAddress(String given) {
        Matcher s3 = FOREIGN_S3_SYNTAX.matcher(given);
        if (s3.matches()) {
            String place = "s3://" + s3.group(2).replaceAll("/+$", "");
            return s3.group(1) == null ? place : place + "?endpoint=" + s3.group(1);
        }
        return given.contains("\\")
                ? "mount the share on this machine, and specify the mounted directory"
                : "specify a directory (./" + given
                        + " for a directory with that name), s3://BUCKET/PREFIX or sftp://USER@HOST/PATH";
    }

    /** Returns the identity under which this machine keeps files for the repository. */
    public static RepositoryIdentity owner(Invocation invocation, NamedRepository location) {
        boolean named = invocation.contextStore().repositories().contains(location);
        return new RepositoryIdentity(location.name(), location.address(), named);
    }

    public Repository open(Invocation invocation) throws IOException {
        return open(invocation, location(invocation));
    }

    /** Returns the key file of the named repository that contains the archive. */
    public static Optional<Path> keyFileFor(Invocation invocation, Path archive) {
        Path directory = archive.toAbsolutePath().normalize().getParent();
        return invocation.contextStore().repositories().stream()
                .filter(repository -> repository.address().key().equals(directory.toString()))
                .findFirst()
                .flatMap(NamedRepository::keyFile);
    }

    /**
     * Opens a repository.
     *
     * @param given any value that {@code --repo} accepts
     */
    public static Repository open(Invocation invocation, String given) throws IOException {
        return open(invocation, named(given, invocation.contextStore().repositories()));
    }

    public static Repository open(Invocation invocation, NamedRepository location) throws IOException {
        return Repository.open(storage(invocation, location.address()));
    }

    /**
     * Returns the storage backend for an address. Its connections and local files are released with the invocation.
     *
     * @throws CtlException if the scheme is not supported
     */
    public static RepositoryStorage storage(Invocation invocation, RepositoryAddress address) {
        return switch (address.scheme().orElse("")) {
            case "" -> DirectoryStorage.of(address.directory().orElseThrow(), invocation::warn);
            case SftpLocation.SCHEME -> {
                SftpLocation place = SftpLocation.of(address, invocation.environment());
                SftpStorage storage = new SftpStorage(
                        place,
                        displayAddress(invocation, address),
                        invocation.hosts().fileServer(place.login()),
                        cache(invocation),
                        invocation.output());
                invocation.onClose(storage::close);
                yield storage;
            }
            case "s3" ->
                S3ClassLoader.open(
                        address, invocation.environment(), displayAddress(invocation, address), cache(invocation));
            default ->
                throw CtlException.usage(
                        address.scheme().orElseThrow() + ":// is not supported for repositories",
                        "specify a directory, or a URL such as s3://BUCKET/PREFIX or sftp://USER@HOST/PATH");
        };
    }

    private static LocalArchiveCache cache(Invocation invocation) {
        LocalArchiveCache cache = LocalArchiveCache.of(invocation.environment(), invocation.output());
        invocation.onClose(cache::close);
        return cache;
    }

    /**
     * Returns an equivalent address that works in scheduled runs, which do not inherit this environment.
     *
     * @throws CtlException if a file that the address refers to is unreadable
     */
    public static RepositoryAddress selfContained(Invocation invocation, RepositoryAddress address) {
        return switch (address.scheme().orElse("")) {
            case SftpLocation.SCHEME -> SftpLocation.selfContained(address, invocation.environment());
            case "s3" -> S3Address.selfContained(address, invocation.environment());
            default -> address.absolute();
        };
    }

    /** Formats the address for use in a shell. Settings are omitted if the context file already has them. */
    private static String displayAddress(Invocation invocation, RepositoryAddress address) {
        boolean known = invocation.contextStore().repositories().stream()
                .anyMatch(each -> each.address().equals(address));
        return known || address.settings().isEmpty() ? address.key() : "'" + address + "'";
    }
}
