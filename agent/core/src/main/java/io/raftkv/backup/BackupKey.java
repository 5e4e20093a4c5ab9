package io.raftkv.backup;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.disk.OutputFile;
import io.raftkv.disk.TextFileReader;
import io.raftkv.disk.UserPath;
import io.raftkv.util.Sha256;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.crypto.spec.SecretKeySpec;

/**
 * The master key for backup encryption, as stored in a key file. A separate key is derived for each archive, so nonces
 * are never reused and frames cannot be moved between archives.
 */
public final class BackupKey {
    static final int ID_BYTES = 8;
    private static final int SECRET_BYTES = 32;
    private static final String PREFIX = "raftkv-backup-key-1 ";
    private static final Pattern LINE = Pattern.compile(PREFIX + "([0-9a-f]{64})");
    private static final Pattern NAME = Pattern.compile("(?i)raftkv\\W*backup\\W*key\\W*1(?![0-9a-z])");
    /** Allows any nonalphanumeric separators between digits, because paper copies are retyped by hand. */
    private static final Pattern RETYPED_KEY =
            Pattern.compile(NAME.pattern() + "[^0-9a-z]*+((?:[0-9a-f][^0-9a-z]*+){64}+)(?![0-9a-f])");

    private static final int FILE_BYTES_MAX = 64 << 10;
    private static final int PAPER_GROUP = 4;
    private static final int PAPER_GROUPS_PER_LINE = 4;
    private static final int ROOT_UID = 0;

    private final byte[] secret;
    private final byte[] id;

    /** The keys that this key replaced, newest first. They only decrypt older archives. */
    private final List<BackupKey> previous;

    BackupKey(byte[] secret) {
        this(secret, List.of());
    }

    private BackupKey(byte[] secret, List<BackupKey> previous) {
        this.previous = previous;
        this.secret = secret;
        this.id = Arrays.copyOf(
                Sha256.hmac(secret, "raftkv backup key id".getBytes(StandardCharsets.US_ASCII)), ID_BYTES);
    }

    /**
     * Generates a key, writes it to a file that only the owner can read, and fsyncs the file.
     *
     * @throws java.nio.file.FileAlreadyExistsException if the file exists, because archives may depend on that key
     */
    public static BackupKey create(Path file) throws IOException {
        BackupKey key = generate();
        try (OutputFile created = OutputFile.create(file)) {
            created.commit(key.toFileFormat().getBytes(StandardCharsets.US_ASCII));
        }
        return key;
    }

    /**
     * Reads a key file.
     *
     * @throws BackupKeyException if the file is missing, is readable by other users, or contains no key
     */
    public static BackupKey read(Path given) throws IOException {
        Path file = UserPath.forReading(given);
        if (!Files.exists(file)) {
            throw new BackupKeyException("key file " + file + " does not exist");
        }
        if (isExposed(Files.getPosixFilePermissions(file), (int) Files.getAttribute(file, "unix:uid"))) {
            throw new BackupKeyException(
                    "other users can read the key file " + file + command("; run chmod 600 %s", file)
                            + " (for a Kubernetes secret, set defaultMode: 0440), and check who may have read it");
        }
        if (Files.size(file) > FILE_BYTES_MAX) {
            throw new BackupKeyException(file + " is not a key file: it has more than " + FILE_BYTES_MAX + " bytes");
        }
        // Removing NUL bytes makes a UTF-16 file readable too.
        String text =
                new String(TextFileReader.bytes(file, FILE_BYTES_MAX), StandardCharsets.ISO_8859_1).replace("\0", "");
        for (String line : text.lines().toList()) {
            Matcher key = LINE.matcher(line.strip());
            if (key.matches()) {
                return new BackupKey(HexFormat.of().parseHex(key.group(1))).withPrevious(keysIn(text));
            }
        }
        Matcher typed = RETYPED_KEY.matcher(text);
        if (typed.find()) {
            return new BackupKey(HexFormat.of().parseHex(lettersAndDigits(typed.group(1)))).withPrevious(keysIn(text));
        }
        Matcher name = NAME.matcher(text);
        throw new BackupKeyException(file + " contains no key: it needs '" + PREFIX.strip()
                + "' and then 64 hexadecimal digits (0-9, a-f)"
                + (name.find()
                        ? ", but has "
                                + lettersAndDigits(text.substring(name.end())).length() + " letters and digits there"
                        : ""));
    }

    /**
     * Returns whether a key file's permissions are too broad. As with PostgreSQL's private key, the group may read a
     * file that root owns, because Kubernetes mounts secrets that way for an unprivileged process.
     */
    static boolean isExposed(Set<PosixFilePermission> permissions, int ownerUid) {
        return !PosixFilePermissions.fromString(ownerUid == ROOT_UID ? "rwxr-----" : "rwx------")
                .containsAll(permissions);
    }

    /** Generates a random key without storing it. */
    public static BackupKey generate() {
        byte[] secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        return new BackupKey(secret);
    }

    /** Returns this key, extended to decrypt the archives of another key and of that key's predecessors. */
    public BackupKey replacing(BackupKey old) {
        return withPrevious(old.all());
    }

    /** Returns this key or the previous key with the given ID. */
    public Optional<BackupKey> find(String keyId) {
        return all().filter(key -> key.id().equals(keyId)).findFirst();
    }

    /** Returns the content of a key file: this key, followed by the previous keys. */
    public String toFileFormat() {
        return "# RaftKV backup key. The backups cannot be restored without this file. Keep a copy in a safe place.\n"
                + all().map(key -> PREFIX + HexFormat.of().formatHex(key.secret) + "\n")
                        .collect(Collectors.joining());
    }

    /** Parses the result of {@link #toFileFormat}, or returns empty if the text contains no key. */
    public static Optional<BackupKey> fromFileFormat(String text) {
        return keysIn(text).findFirst().map(key -> key.withPrevious(keysIn(text)));
    }

    private Stream<BackupKey> all() {
        return Stream.concat(Stream.of(this), previous.stream());
    }

    private BackupKey withPrevious(Stream<BackupKey> keys) {
        Map<String, BackupKey> byId = new LinkedHashMap<>();
        Stream.concat(previous.stream(), keys).forEach(key -> byId.putIfAbsent(key.id(), new BackupKey(key.secret)));
        byId.remove(id());
        return new BackupKey(secret, List.copyOf(byId.values()));
    }

    private static Stream<BackupKey> keysIn(String text) {
        return Stream.concat(
                        LINE.matcher(text).results(), RETYPED_KEY.matcher(text).results())
                .map(match -> new BackupKey(HexFormat.of().parseHex(lettersAndDigits(match.group(1)))));
    }

    private static String lettersAndDigits(String text) {
        return text.replaceAll("[^0-9A-Za-z]", "");
    }

    /** Returns 16 hexadecimal digits that identify the key without revealing it. */
    public String id() {
        return HexFormat.of().formatHex(id);
    }

    /**
     * Formats the secret for a paper copy. {@link #read} accepts the retyped text regardless of case and separators.
     */
    public String toPaperFormat() {
        String digits = HexFormat.of().formatHex(secret);
        StringBuilder text = new StringBuilder(PREFIX.strip());
        for (int i = 0; i < digits.length(); i += PAPER_GROUP) {
            text.append(i % (PAPER_GROUP * PAPER_GROUPS_PER_LINE) == 0 ? "\n" : " ")
                    .append(digits, i, i + PAPER_GROUP);
        }
        previous.forEach(key -> text.append("\n").append(key.toPaperFormat()));
        return text.toString();
    }

    byte[] idBytes() {
        return id.clone();
    }

    /** Derives an archive's key from its header. Different headers yield different keys. */
    SecretKeySpec deriveArchiveKey(byte[] header) {
        byte[] label = "raftkv backup archive".getBytes(StandardCharsets.US_ASCII);
        byte[] input = Arrays.copyOf(label, label.length + header.length);
        System.arraycopy(header, 0, input, label.length, header.length);
        return new SecretKeySpec(Sha256.hmac(secret, input), "AES");
    }

    /** Returns the key's ID, never the secret. */
    @Override
    public String toString() {
        return "key " + id();
    }
}
