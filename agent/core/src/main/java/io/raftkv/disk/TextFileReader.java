package io.raftkv.disk;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * Reads user-supplied text files. A byte order mark is dropped. Text is decoded as UTF-16 if it has a UTF-16 mark, and
 * as UTF-8 otherwise. Invalid input causes an {@link TextEncodingException} and is never replaced or guessed.
 *
 * <p>Line breaks are preserved. Use this class to read any user's file into memory, because it limits the size and
 * supports pipes and {@code -}. {@link OutputFile} is the counterpart for writing.
 */
public final class TextFileReader {
    /** The size limit of {@link #read}. Use {@link #reader} for larger files. */
    public static final int SMALL_BYTES_MAX = 16 << 20;

    /** A pipe yields its content only once, but a command may read its token, key or context file several times. */
    private static final Map<Path, byte[]> STREAM_CONTENTS = new HashMap<>();

    private TextFileReader() {}

    /**
     * Reads all the text from a pipe or a small file, such as a configuration file.
     *
     * @throws TextEncodingException if the content is not valid text
     * @throws IOException if the file cannot be read or exceeds {@link #SMALL_BYTES_MAX}
     */
    public static String read(Path file) throws IOException {
        return decode(file.toString(), bytes(file));
    }

    /** Reads a whole file of at most {@link #SMALL_BYTES_MAX} without decoding it. */
    public static byte[] bytes(Path file) throws IOException {
        return bytes(file, SMALL_BYTES_MAX);
    }

    /**
     * Reads a whole file, pipe or device without decoding it. Reading a pipe again returns the same bytes.
     *
     * @throws FileTooLargeException if it exceeds the limit; a regular file is refused without being read
     */
    public static byte[] bytes(Path file, int bytesMax) throws IOException {
        if (UserPath.isSpecial(file)) {
            return streamBytes(file, bytesMax);
        }
        if (Files.isDirectory(file)) {
            throw new FileSystemException(file.toString(), null, "this is a directory, not a file");
        }
        if (Files.size(file) > bytesMax) {
            throw new FileTooLargeException(file.toString(), bytesMax);
        }
        try (InputStream in = Files.newInputStream(file)) {
            return bytes(file.toString(), in, bytesMax);
        }
    }

    private static synchronized byte[] streamBytes(Path stream, int bytesMax) throws IOException {
        Path key = UserPath.forReading(stream).toAbsolutePath().normalize();
        if (!STREAM_CONTENTS.containsKey(key)) {
            // Opening /dev/stdin fails if it is a socket or, as under sudo -u, another user's pipe.
            try (InputStream opened = UserPath.isStandardInput(stream) ? null : Files.newInputStream(stream)) {
                STREAM_CONTENTS.put(key, bytes(stream.toString(), opened == null ? System.in : opened, bytesMax));
            }
        }
        return STREAM_CONTENTS.get(key).clone();
    }

    /**
     * Reads a stream to its end, and leaves it open.
     *
     * @param name the stream's name in messages
     * @throws FileTooLargeException as soon as the stream exceeds the limit
     */
    public static byte[] bytes(String name, InputStream in, int bytesMax) throws IOException {
        byte[] bytes = in.readNBytes(bytesMax + 1);
        if (bytes.length > bytesMax) {
            throw new FileTooLargeException(name, bytesMax);
        }
        return bytes;
    }

    /**
     * Decodes bytes that are already in memory.
     *
     * @param name the file name to use in messages
     */
    public static String decode(String name, byte[] bytes) throws TextEncodingException {
        try (Reader reader = reader(name, new ByteArrayInputStream(bytes))) {
            StringBuilder text = new StringBuilder(bytes.length);
            char[] part = new char[8192];
            for (int count = reader.read(part); count >= 0; count = reader.read(part)) {
                text.append(part, 0, count);
            }
            return text.toString();
        } catch (TextEncodingException e) {
            throw e;
        } catch (IOException e) {
            throw new IllegalStateException("unexpected I/O error on an in-memory buffer", e);
        }
    }

    /**
     * Returns a streaming reader that uses constant memory and throws when it reaches invalid input.
     *
     * @param name the file name to use in messages
     * @param in the source, which is closed with the reader
     */
    public static Reader reader(String name, InputStream in) {
        return new DecodingReader(name, in);
    }

    private static final class DecodingReader extends Reader {
        private static final int BUFFER_BYTES = 1 << 16;
        private static final int BOM_BYTES_MAX = 3;

        private final String name;
        private final InputStream in;
        private final ByteBuffer bytes = ByteBuffer.allocate(BUFFER_BYTES).limit(0);
        private CharsetDecoder decoder;
        private boolean ended;
        private long line = 1;
        private boolean afterCarriageReturn;
        private boolean sawNonAscii;
        private char pendingLowSurrogate;

        DecodingReader(String name, InputStream in) {
            this.name = name;
            this.in = in;
        }

        @Override
        public int read(char[] target, int offset, int length) throws IOException {
            if (length == 0) {
                return 0;
            }
            if (decoder == null) {
                decoder = detectDecoder();
            }
            if (pendingLowSurrogate != 0) {
                target[offset] = pendingLowSurrogate;
                pendingLowSurrogate = 0;
                return 1;
            }
            if (length == 1) {
                return readOne(target, offset);
            }
            CharBuffer chars = CharBuffer.wrap(target, offset, length);
            while (true) {
                CoderResult result = decoder.decode(bytes, chars, ended);
                int count = chars.position() - offset;
                if (count > 0) {
                    countLines(target, offset, count);
                    return count;
                }
                if (result.isError()) {
                    throw encodingError(result.length());
                }
                if (ended) {
                    return -1;
                }
                fill();
            }
        }

        /** Reads one char and buffers any low surrogate, because the decoder never splits a surrogate pair. */
        private int readOne(char[] target, int offset) throws IOException {
            char[] pair = new char[2];
            CharBuffer chars = CharBuffer.wrap(pair);
            chars.limit(1);
            while (true) {
                CoderResult result = decoder.decode(bytes, chars, ended);
                if (result.isOverflow() && chars.position() == 0) {
                    chars.limit(2);
                } else if (chars.position() > 0) {
                    countLines(pair, 0, chars.position());
                    target[offset] = pair[0];
                    pendingLowSurrogate = pair[1];
                    return 1;
                } else if (result.isError()) {
                    throw encodingError(result.length());
                } else if (ended) {
                    return -1;
                } else {
                    fill();
                }
            }
        }

        private CharsetDecoder detectDecoder() throws IOException {
            while (!ended && bytes.remaining() < BOM_BYTES_MAX) {
                fill();
            }
            Charset charset = StandardCharsets.UTF_8;
            if (startsWith(0xEF, 0xBB, 0xBF)) {
                bytes.position(3);
            } else if (startsWith(0xFF, 0xFE)) {
                bytes.position(2);
                charset = StandardCharsets.UTF_16LE;
            } else if (startsWith(0xFE, 0xFF)) {
                bytes.position(2);
                charset = StandardCharsets.UTF_16BE;
            } else if (startsWith(0x1F, 0x8B)) {
                throw new TextEncodingException(name, 1, "it is compressed with gzip: unpack it first, with gunzip");
            } else if (startsWith('P', 'K', 3)) {
                throw new TextEncodingException(
                        name, 1, "it is a zip archive or a spreadsheet, not text: unpack it, or save it as text");
            }
            return charset.newDecoder()
                    .onMalformedInput(CodingErrorAction.REPORT)
                    .onUnmappableCharacter(CodingErrorAction.REPORT);
        }

        private boolean startsWith(int... mark) {
            for (int i = 0; i < mark.length; i++) {
                if (i >= bytes.remaining() || (bytes.get(i) & 0xFF) != mark[i]) {
                    return false;
                }
            }
            return true;
        }

        private void fill() throws IOException {
            bytes.compact();
            int count = in.read(bytes.array(), bytes.position(), bytes.remaining());
            if (count < 0) {
                ended = true;
            } else {
                bytes.position(bytes.position() + count);
            }
            bytes.flip();
        }

        /** Counts lines and rejects NUL characters, which do not occur in text. */
        private void countLines(char[] text, int offset, int count) throws TextEncodingException {
            for (int i = offset; i < offset + count; i++) {
                char each = text[i];
                if (each == 0) {
                    throw new TextEncodingException(
                            name,
                            line,
                            "line " + line
                                    + " has a zero byte; it looks like UTF-16 without a byte order mark, or is not"
                                    + " text: save the file as UTF-8");
                }
                sawNonAscii |= each >= 0x80;
                if (each == '\r' || (each == '\n' && !afterCarriageReturn)) {
                    line++;
                }
                afterCarriageReturn = each == '\r';
            }
        }

        private TextEncodingException encodingError(int length) {
            String charset = decoder.charset().equals(StandardCharsets.UTF_8) ? "UTF-8" : "UTF-16";
            String start = "line " + line + " is not " + charset;
            if (ended && bytes.remaining() <= length && (sawNonAscii || !isSingleByteText())) {
                return new TextEncodingException(
                        name, line, start + "; it ends in the middle of a character: the file may be incomplete");
            }
            boolean windows = charset.equals("UTF-8") && isSingleByteText();
            return new TextEncodingException(
                    name,
                    line,
                    start + (windows ? "; it looks like Windows-1252 (Latin-1)" : "") + ": save the file as UTF-8");
        }

        /**
         * Returns whether the invalid byte looks like a Windows-1252 character rather than part of a UTF-8 sequence.
         */
        private boolean isSingleByteText() {
            int first = bytes.get(bytes.position()) & 0xFF;
            int next = bytes.remaining() > 1 ? bytes.get(bytes.position() + 1) & 0xFF : ' ';
            return first >= 0x80 && next < 0x80 && (next >= ' ' || next == '\r' || next == '\n' || next == '\t');
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
