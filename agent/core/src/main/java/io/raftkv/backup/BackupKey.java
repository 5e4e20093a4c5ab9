package io.raftkv.backup;

import io.raftkv.util.InvariantViolation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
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

    private static final int FILE_BYTES_MAX = 4096;
    private static final int PAPER_GROUP = 4;
    private static final int PAPER_GROUPS_PER_LINE = 4;
    private static final Set<PosixFilePermission> NON_OWNER_PERMISSIONS = PosixFilePermissions.fromString("---rwxrwx");

    private final byte[] secret;
    private final byte[] id;

    private BackupKey(byte[] secret) {
        this.secret = secret;
        this.id = Arrays.copyOf(mac(secret, "raftkv backup key id".getBytes(StandardCharsets.US_ASCII)), ID_BYTES);
    }

    /**
     * Generates a key, writes it to a file that only the owner can read, and fsyncs the file.
     *
     * @throws java.nio.file.FileAlreadyExistsException if the file exists, because archives may depend on that key
     */
    public static BackupKey create(Path file) throws IOException {
        byte[] secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        String text =
                "# Key of RaftKV backups. Who loses it loses them; who has it can read them. Keep a copy elsewhere.\n"
                        + PREFIX + HexFormat.of().formatHex(secret) + "\n";
        Path path = file.toAbsolutePath();
        try (FileChannel channel = FileChannel.open(
                path,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
            channel.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII)));
            channel.force(true);
        }
        try (FileChannel directory = FileChannel.open(path.getParent(), StandardOpenOption.READ)) {
            directory.force(true);
        }
        return new BackupKey(secret);
    }

    /**
     * Reads a key file.
     *
     * @throws BackupKeyException if the file is missing, is readable by other users, or contains no key
     */
    public static BackupKey read(Path file) throws IOException {
        if (!Files.exists(file)) {
            throw new BackupKeyException("key file " + file + " does not exist");
        }
        Set<PosixFilePermission> excessPermissions = new java.util.HashSet<>(Files.getPosixFilePermissions(file));
        excessPermissions.retainAll(NON_OWNER_PERMISSIONS);
        if (!excessPermissions.isEmpty()) {
            throw new BackupKeyException("other users can read the key file " + file + "; run chmod 600 " + file
                    + ", and check who may have read it");
        }
        if (Files.size(file) > FILE_BYTES_MAX) {
            throw new BackupKeyException(file + " is not a key file: it has more than " + FILE_BYTES_MAX + " bytes");
        }
        // Removing NUL bytes makes a UTF-16 file readable too.
        String text = Files.readString(file, StandardCharsets.ISO_8859_1).replace("\0", "");
        for (String line : text.lines().toList()) {
            Matcher key = LINE.matcher(line.strip());
            if (key.matches()) {
                return new BackupKey(HexFormat.of().parseHex(key.group(1)));
            }
        }
        Matcher typed = RETYPED_KEY.matcher(text);
        if (typed.find()) {
            return new BackupKey(HexFormat.of().parseHex(lettersAndDigits(typed.group(1))));
        }
        Matcher name = NAME.matcher(text);
        throw new BackupKeyException(file + " contains no key: it needs '" + PREFIX.strip()
                + "' and then 64 hexadecimal digits (0-9, a-f)"
                + (name.find()
                        ? ", but has "
                                + lettersAndDigits(text.substring(name.end())).length() + " letters and digits there"
                        : ""));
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
        return new SecretKeySpec(mac(secret, input), "AES");
    }

    private static byte[] mac(byte[] secret, byte[] input) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(secret, "HmacSHA256"));
            return mac.doFinal(input);
        } catch (GeneralSecurityException e) {
            throw new InvariantViolation("HmacSHA256 is unavailable", e);
        }
    }

    /** Returns the key's ID, never the secret. */
    @Override
    public String toString() {
        return "key " + id();
    }
}
