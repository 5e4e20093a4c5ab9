package io.raftkv.backup;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Reads files, directories and hard links from a tar stream, and rejects everything else: symbolic links, devices,
 * sparse files and path traversal. Supports POSIX ustar, pax headers and GNU long names, as written by GNU and BSD tar.
 * Unlike a general-purpose reader, it limits header sizes and does not recurse.
 */
final class TarReader {
    private static final int LONG_NAME_BYTES_MAX = 4096;
    private static final int PAX_BYTES_MAX = 64 << 10;

    private final Path archive;
    private final InputStream input;
    private final byte[] block = new byte[TarHeaderEncoder.BLOCK_BYTES];
    private long remaining;
    private long padding;

    TarReader(Path archive, InputStream input) {
        this.archive = archive;
        this.input = input;
    }

    /** Skips the rest of the current entry and returns the next, or null at the end of the archive. */
    TarEntry next() throws IOException {
        String longName = null;
        String longTarget = null;
        PaxHeader pax = PaxHeader.NONE;
        while (true) {
            skipRest();
            if (!readBlock()) {
                throw invalid("it is incomplete: the tar end-of-archive marker is missing");
            }
            if (isZero()) {
                if (longName != null || longTarget != null || pax != PaxHeader.NONE) {
                    throw invalid("it ends with a header that has no entry");
                }
                requireNoTrailingData();
                return null;
            }
            requireChecksum();
            long size = parseNumber(124, 12);
            char type = (char) block[156];
            switch (type) {
                case 'L' -> longName = text(metadata(size, LONG_NAME_BYTES_MAX));
                case 'K' -> longTarget = text(metadata(size, LONG_NAME_BYTES_MAX));
                case 'x' -> pax = PaxHeader.parse(archive, metadata(size, PAX_BYTES_MAX));
                case 'g' -> requireNoOverrides(PaxHeader.parse(archive, metadata(size, PAX_BYTES_MAX)));
                case '1' -> {
                    String name = pax.path().orElse(longName == null ? headerName() : longName);
                    String target = longTarget == null ? text(field(157, 100)) : longTarget;
                    if (size != 0) {
                        throw invalid("the link " + name + " has size " + size);
                    }
                    return TarEntry.link(
                            EntryPath.normalize(archive, name), pax.linkPath().orElse(target));
                }
                case '0', '\0', '5' -> {
                    if (longTarget != null || pax.linkPath().isPresent()) {
                        throw invalid("it has a link target header before an entry that is not a link");
                    }
                    String name = pax.path().orElse(longName == null ? headerName() : longName);
                    return entry(
                            name,
                            type == '5' || name.endsWith("/"),
                            pax.sizeBytes().orElse(size));
                }
                default ->
                    throw invalid("it contains an entry of type '" + printable(type) + "' named " + headerName()
                            + "; only files and directories are accepted");
            }
        }
    }

    /** Reads the content of the file that {@link #next} returned. Returns -1 at the end of the file. */
    int read(byte[] target) throws IOException {
        if (remaining == 0) {
            return -1;
        }
        int count = input.read(target, 0, (int) Math.min(remaining, target.length));
        if (count < 0) {
            throw new EOFException("the archive ends inside a file");
        }
        remaining -= count;
        return count;
    }

    private TarEntry entry(String name, boolean directory, long size) throws BackupInvalidException {
        if (size < 0 || directory && size != 0) {
            throw invalid("entry " + name + " has size " + size);
        }
        remaining = size;
        padding = TarHeaderEncoder.paddingBytes(size);
        return new TarEntry(EntryPath.normalize(archive, name), directory, size, Optional.empty());
    }

    private byte[] metadata(long size, int sizeMax) throws IOException {
        if (size < 0 || size > sizeMax) {
            throw invalid("it has a header of " + size + " bytes");
        }
        byte[] content = input.readNBytes((int) size);
        if (content.length < size) {
            throw new EOFException("the archive ends inside a header");
        }
        remaining = 0;
        padding = TarHeaderEncoder.paddingBytes(size);
        return content;
    }

    private void requireNoOverrides(PaxHeader global) throws BackupInvalidException {
        if (global.path().isPresent()
                || global.linkPath().isPresent()
                || global.sizeBytes().isPresent()) {
            throw invalid("a global header renames or resizes files");
        }
    }

    private void skipRest() throws IOException {
        try {
            input.skipNBytes(remaining + padding);
        } catch (EOFException e) {
            throw invalid("it is incomplete: it ends inside a file");
        }
        remaining = 0;
        padding = 0;
    }

    private boolean readBlock() throws IOException {
        int count = input.readNBytes(block, 0, TarHeaderEncoder.BLOCK_BYTES);
        if (count != 0 && count != TarHeaderEncoder.BLOCK_BYTES) {
            throw invalid("it is incomplete: it ends inside a header");
        }
        return count != 0;
    }

    private boolean isZero() {
        for (byte value : block) {
            if (value != 0) {
                return false;
            }
        }
        return true;
    }

    /** Reads to the end of the stream, which also verifies the gzip checksums. */
    private void requireNoTrailingData() throws IOException {
        while (readBlock()) {
            if (!isZero()) {
                throw invalid("there is extra data after the tar end-of-archive marker");
            }
        }
    }

    private void requireChecksum() throws BackupInvalidException {
        if (TarHeaderEncoder.checksum(block)
                != parseNumber(TarHeaderEncoder.CHECKSUM_OFFSET, TarHeaderEncoder.CHECKSUM_BYTES)) {
            throw invalid("a header is corrupt");
        }
    }

    /** Parses an octal number or, if the top bit is set, GNU tar's big-endian encoding of large numbers. */
    private long parseNumber(int offset, int length) throws BackupInvalidException {
        if ((block[offset] & 0x80) != 0) {
            return parseBinary(offset, length);
        }
        long value = 0;
        int at = offset;
        while (at < offset + length && block[at] == ' ') {
            at++;
        }
        for (; at < offset + length && block[at] >= '0' && block[at] <= '7'; at++) {
            value = value << 3 | block[at] - '0';
        }
        if (at < offset + length && block[at] != 0 && block[at] != ' ') {
            throw invalid("a number in a header is corrupt");
        }
        return value;
    }

    private long parseBinary(int offset, int length) throws BackupInvalidException {
        long value = block[offset] & 0x7f;
        for (int at = offset + 1; at < offset + length; at++) {
            if (value >>> 55 != 0) {
                throw invalid("a number in a header is too large");
            }
            value = value << 8 | block[at] & 0xff;
        }
        return value;
    }

    private String headerName() throws BackupInvalidException {
        String name = text(field(0, 100));
        boolean posix = block[257] == 'u' && block[262] == 0;
        String prefix = posix ? text(field(345, 155)) : "";
        return prefix.isEmpty() ? name : prefix + "/" + name;
    }

    private byte[] field(int offset, int length) {
        return ByteBuffer.allocate(length).put(block, offset, length).array();
    }

    private String text(byte[] bytes) throws BackupInvalidException {
        int length = 0;
        while (length < bytes.length && bytes[length] != 0) {
            length++;
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes, 0, length))
                    .toString();
        } catch (CharacterCodingException e) {
            throw invalid("a name is not UTF-8");
        }
    }

    private static String printable(char type) {
        return type >= ' ' && type < 127 ? String.valueOf(type) : "\\" + (int) type;
    }

    private BackupInvalidException invalid(String reason) {
        return new BackupInvalidException(archive, reason);
    }

    /** The supported fields of a pax extended header (POSIX.1-2001), which apply to the next entry. */
    record PaxHeader(Optional<String> path, Optional<String> linkPath, OptionalLong sizeBytes) {
        static final PaxHeader NONE = new PaxHeader(Optional.empty(), Optional.empty(), OptionalLong.empty());

        /** Parses records of the form {@code <length> <key>=<value>\n}, where the length covers the entire record. */
        static PaxHeader parse(Path archive, byte[] content) throws BackupInvalidException {
            PaxHeader header = NONE;
            int at = 0;
            while (at < content.length && content[at] != 0) {
                int space = at;
                while (space < content.length && content[space] >= '0' && content[space] <= '9' && space - at < 6) {
                    space++;
                }
                if (space == at || space >= content.length || content[space] != ' ') {
                    throw corrupt(archive);
                }
                int end = at + Integer.parseInt(new String(content, at, space - at, StandardCharsets.US_ASCII));
                if (end > content.length || end < space + 3 || content[end - 1] != '\n') {
                    throw corrupt(archive);
                }
                String record = new String(content, space + 1, end - space - 2, StandardCharsets.UTF_8);
                header = header.with(archive, record);
                at = end;
            }
            return header;
        }

        private PaxHeader with(Path archive, String record) throws BackupInvalidException {
            int equals = record.indexOf('=');
            if (equals < 1) {
                throw corrupt(archive);
            }
            String key = record.substring(0, equals);
            String value = record.substring(equals + 1);
            if (key.startsWith("GNU.sparse")) {
                throw new BackupInvalidException(archive, "it contains a sparse file");
            }
            return switch (key) {
                case "path" -> new PaxHeader(Optional.of(value), linkPath, sizeBytes);
                case "linkpath" -> new PaxHeader(path, Optional.of(value), sizeBytes);
                case "size" -> new PaxHeader(path, linkPath, OptionalLong.of(size(archive, value)));
                default -> this;
            };
        }

        private static long size(Path archive, String value) throws BackupInvalidException {
            try {
                return Long.parseLong(value);
            } catch (NumberFormatException e) {
                throw corrupt(archive);
            }
        }

        private static BackupInvalidException corrupt(Path archive) {
            return new BackupInvalidException(archive, "an extended header is corrupt");
        }
    }

    /** Validates entry names. A name that could escape the target directory is rejected rather than sanitized. */
    static final class EntryPath {
        private static final int LENGTH_MAX = 4096;
        private static final int COMPONENT_LENGTH_MAX = 255;

        private EntryPath() {}

        /** Returns the name without a leading {@code ./} or trailing slash; empty for the archive's root. */
        static String normalize(Path archive, String name) throws BackupInvalidException {
            if (name.isEmpty() || name.length() > LENGTH_MAX) {
                throw invalid(archive, name, "is empty or too long");
            }
            if (name.startsWith("/")) {
                throw invalid(archive, name, "is absolute");
            }
            String trimmed = name.endsWith("/") ? name.substring(0, name.length() - 1) : name;
            List<String> components = new ArrayList<>();
            for (String component : trimmed.split("/", -1)) {
                if (component.equals(".") && components.isEmpty()) {
                    continue;
                }
                requireSafeComponent(archive, name, component);
                components.add(component);
            }
            return String.join("/", components);
        }

        private static void requireSafeComponent(Path archive, String name, String component)
                throws BackupInvalidException {
            if (component.equals("..") || component.equals(".") || component.isEmpty()) {
                throw invalid(archive, name, "has a component that is empty, '.' or '..'");
            }
            if (component.length() > COMPONENT_LENGTH_MAX) {
                throw invalid(archive, name, "has a component that is too long");
            }
            if (component.indexOf('\\') >= 0 || component.chars().anyMatch(Character::isISOControl)) {
                throw invalid(archive, name, "has a backslash or a control character");
            }
        }

        private static BackupInvalidException invalid(Path archive, String name, String reason) {
            String shown = name.length() > 100 ? name.substring(0, 100) + "…" : name;
            String printable = shown.replaceAll("\\p{Cntrl}", "?");
            return new BackupInvalidException(archive, "the name \"" + printable + "\" " + reason);
        }
    }
}
